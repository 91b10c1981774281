/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* The results of jobs, and schedules. See <troupe/durable.h> and <troupe/durable.h>. */

#ifndef TROUPE_CPP_JOBS_HPP
#define TROUPE_CPP_JOBS_HPP

#include <troupe/cpp/task.hpp>

namespace troupe
{

/* As troupe_job_t. */
struct job_id {
    std::string topic;
    std::string consumer;
    uint64_t seq = 0;

    troupe_job_t raw() const { return {topic.c_str(), consumer.c_str(), seq}; }
};

using schedule_time = std::chrono::sys_time<duration>;

/* As in troupe_schedule_options_t: give one of the first four. */
struct schedule_options {
    schedule_time at{};
    duration delay{};
    duration every{};
    std::string cron{};
    std::string zone{};
    std::string key{};
};

struct schedule_info {
    std::string name;
    schedule_options options;
    schedule_time next;
    std::optional<schedule_time> last;
    uint64_t skipped = 0;
};

namespace detail
{

/* `read` calls troupe_job_wait or troupe_job_read. The text of the exception is a dead letter's error, or the state. */
template <class R, class F> R read_job(troupe_node_t *node, F read)
{
    struct reading {
        type_cache types;
        std::optional<std::conditional_t<std::is_void_v<R>, bool, R>> value{};
        std::string text{};
        std::exception_ptr thrown{};
    } now{type_cache(node)};
    const auto take = [](const troupe_job_result_t *ended, void *context) noexcept {
        auto &to = *static_cast<reading *>(context);
        to.thrown = attempt([&] {
            to.text = ended->state == TROUPE_JOB_DEAD
                          ? to_string(ended->error)
                          : std::string("the job's state is ") + troupe_job_state_name(ended->state);
            if (ended->state != TROUPE_JOB_DEAD && ended->error.size > 0) {
                to.text += ", after this error: " + to_string(ended->error);
            }
            if constexpr (!std::is_void_v<R>) {
                if (ended->value != nullptr &&
                    reads_as<R>(ended->value->message, to.types.template get<R>(), to.types.node())) {
                    to.value.emplace(decode<R>(ended->value->message, to.types.node()));
                }
            }
        });
    };
    now.types.template get<R>(); /* The node decodes only the types that it knows. */
    const troupe_err_t err = read(take, &now);
    if (now.thrown) {
        std::rethrow_exception(now.thrown);
    }
    if (err != TROUPE_OK) {
        fail_expected(err, now.text.c_str());
    }
    if constexpr (!std::is_void_v<R>) {
        if (!now.value) {
            fail(TROUPE_ETYPE, "the job has no value of this type");
        }
        return std::move(*now.value);
    }
}

inline schedule_time time_of_ms(uint64_t time_ms)
{
    return schedule_time(duration(static_cast<duration::rep>(time_ms)));
}

template <class Body>
std::optional<schedule_time> set_schedule(troupe_node_t *node, troupe_schedule_options_t options,
                                          const schedule_options &given, const Body &body, duration timeout)
{
    troupe_problem_t problem{};
    uint64_t next_ms = 0;
    options.at_ms = long_ms(given.at.time_since_epoch());
    options.delay_ms = long_ms(given.delay);
    options.every_ms = long_ms(given.every);
    options.cron = given.cron.c_str();
    options.zone = given.zone.c_str();
    options.key = to_text(given.key);
    options.type = body.type;
    options.body = body.data();
    options.body_size = body.size();
    const troupe_err_t err = troupe_schedule_set(node, &options, ms(timeout), &next_ms, &problem);
    if (problem.text[0] != '\0') {
        fail(err, problem.text);
    }
    body.check(err);
    return next_ms != 0 ? std::optional(time_of_ms(next_ms)) : std::nullopt;
}

inline std::vector<schedule_info> list_schedules(troupe_node_t *node, const std::string &topic, duration timeout)
{
    struct list {
        std::vector<schedule_info> items;
        std::exception_ptr thrown;
    } found;
    const auto add = [](const troupe_schedule_t *next, void *context) noexcept {
        list &to = *static_cast<list *>(context);
        troupe_text_t key{"", 0};
        (void)troupe_entry_header(next->entry, TROUPE_ENTRY_KEY_HEADER, &key);
        to.thrown = attempt([&] {
            to.items.push_back({to_string(next->name),
                                {time_of_ms(next->at_ms), time_of_ms(next->delay_ms).time_since_epoch(),
                                 time_of_ms(next->every_ms).time_since_epoch(), to_string(next->cron),
                                 to_string(next->zone), to_string(key)},
                                time_of_ms(next->next_ms),
                                next->last_ms != 0 ? std::optional(time_of_ms(next->last_ms)) : std::nullopt,
                                next->skipped});
        });
        return to.thrown ? TROUPE_EFAILED : TROUPE_OK;
    };
    const troupe_err_t err = troupe_schedule_list(node, topic.c_str(), ms(timeout), add, &found);
    if (found.thrown) {
        std::rethrow_exception(found.thrown);
    }
    check(err);
    return std::move(found.items);
}

} // namespace detail
} // namespace troupe

#endif
