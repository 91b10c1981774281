/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Presence, and the other messages that a watcher or a follower sends. See <troupe/topics.h> and <troupe/durable.h>. */

#ifndef TROUPE_CPP_PRESENCE_HPP
#define TROUPE_CPP_PRESENCE_HPP

#include <troupe/cpp/task.hpp>

namespace troupe
{

/* The message of `watch_presence`. With 0 subscribers, the topic has left. */
struct presence {
    std::string topic;
    uint64_t subscribers = 0;
};

/* The marker of `watch_presence`, `follow` and a subscription with `last`, as troupe_caught_up_t. An actor's protocol
 * need not have it. */
struct caught_up {
    std::string topic;
    uint64_t seq = 0;
    uint64_t missed = 0;
};

/* As troupe_follow_options_t, but it begins with the last entry by default. */
struct follow_options {
    uint64_t last = 1;
    uint64_t first_seq = 0;

    troupe_follow_options_t raw(const std::string &topic) const
    {
        return {sizeof(troupe_follow_options_t), topic.c_str(), last, first_seq};
    }
};

/* A client's name as one word of a topic, as troupe_topic_escape writes it: `"online." + troupe::escape(name)`. */
inline std::string escape(std::string_view word)
{
    char escaped[TROUPE_TOPIC_SIZE_MAX + 1];
    check(troupe_topic_escape("", detail::to_text(word), escaped, sizeof(escaped)));
    return escaped;
}

/* The topic's last word, as it was before `escape`. */
inline std::string unescape(std::string_view topic)
{
    char word[TROUPE_TOPIC_SIZE_MAX + 1];
    check(troupe_topic_unescape(detail::to_text(topic), word, sizeof(word)));
    return word;
}

namespace detail
{

template <class M>
concept fed = std::is_same_v<M, presence> || std::is_same_v<M, caught_up>;

template <fed M> std::optional<M> read_fed(troupe_node_t *node, const troupe_message_t &message)
{
    if constexpr (std::is_same_v<M, presence>) {
        if (troupe_presence_t raw; troupe_presence_read(node, &message, &raw)) {
            return presence{to_string(raw.topic), raw.subscribers};
        }
    } else if (troupe_caught_up_t raw; troupe_caught_up_read(node, &message, &raw)) {
        return caught_up{to_string(raw.topic), raw.seq, raw.missed};
    }
    return std::nullopt;
}

inline std::map<std::string, uint64_t> list_present(troupe_node_t *node, const std::string &pattern)
{
    struct list {
        std::map<std::string, uint64_t> topics;
        std::exception_ptr thrown;
    } found;
    const auto add = [](const troupe_presence_t *next, void *context) noexcept {
        list &to = *static_cast<list *>(context);
        if (!to.thrown) {
            to.thrown = attempt([&] { to.topics.emplace(to_string(next->topic), next->subscribers); });
        }
    };
    check(troupe_presence_list(node, pattern.c_str(), add, &found));
    if (found.thrown) {
        std::rethrow_exception(found.thrown);
    }
    return std::move(found.topics);
}

} // namespace detail
} // namespace troupe

#endif
