/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Messages as bytes, and their type numbers on each node. Any thread. Since 0.3. */

#ifndef TROUPE_CPP_MESSAGE_HPP
#define TROUPE_CPP_MESSAGE_HPP

#include <atomic>
#include <bit>

#include <troupe/cpp/contract.hpp>

namespace troupe::detail
{

/* Literals and views are sent as std::string. */
template <class M>
using stored =
    std::conditional_t<std::is_convertible_v<const M &, std::string_view>, std::string, M>;

template <class M>
concept predefined = std::is_same_v<M, std::string> || std::is_same_v<M, bytes>;

template <class M> struct image {
    unsigned char data[sizeof(M)];
};

/* This is no constant expression if M has a pointer, a union or padding. The standard trait alone would accept
 * pointers, and refuse floating point. */
template <class M> constexpr bool has_only_values()
{
    const auto copy = std::bit_cast<image<M>>(std::bit_cast<M>(image<M>{}));
    unsigned sum = 0;
    for (size_t i = 0; i < sizeof(M) && !std::has_unique_object_representations_v<M>; i++) {
        sum += copy.data[i];
    }
    return sum == 0;
}

template <class M>
concept named = std::is_convertible_v<decltype(&M::name[0]), const char *>;
template <class M>
concept dense = std::bool_constant < has_only_values<M>()
> ::value;
template <class M>
concept plain = named<M> && std::is_trivially_copyable_v<M> &&(std::is_empty_v<M> || dense<M>);
template <class M> constexpr bool sendable = predefined<M> || generated<M> || plain<M>;

template <class M> constexpr size_t fixed_size = plain<M> && !std::is_empty_v<M> ? sizeof(M) : 0;

template <class M> void expect_message()
{
    static_assert(sendable<M>, "troupe: a message needs a name, and no padding or pointers");
}

template <class M> constexpr const char *name_of()
{
    if constexpr (generated<M>) {
        return message_of<M>::name;
    } else if constexpr (plain<M>) {
        return M::name;
    } else {
        return "";
    }
}

/* Registering takes a lock, so the number that M had last is tried first. A contract's message is registered as
 * bytes, which unlike objects can be asked, published and sent by threads. Peers see no difference. */
template <class M> [[gnu::noinline]] troupe_type_t register_type(troupe_node_t *node)
{
    static_assert(std::endian::native == std::endian::little || !plain<M>);
    expect_message<M>();
    static std::atomic<uint16_t> last; /* Relaxed: only a guess. */
    troupe_type_t type{last.load(std::memory_order_relaxed)};
    const char *name = troupe_type_name(node, type);
    if (name != nullptr && strcmp(name, name_of<M>()) == 0) {
        return type;
    }
    troupe_type_options_t options = TROUPE_TYPE_OPTIONS_INIT;
    options.name = name_of<M>();
    options.fixed_size = fixed_size<M>;
    if constexpr (generated<M>) {
        options.layout = message_of<M>::layout;
        options.version = options.layout->hash;
        options.size_max = options.layout->size_max;
    } else if constexpr (requires { std::integral_constant<uint64_t, M::version>(); }) {
        options.version = M::version;
    }
    if (auto err = troupe_type_register(node, &options, &type)) {
        fail(err,
             (std::string("message type ") + options.name + ": " + troupe_err_text(err)).c_str());
    }
    last.store(type.id, std::memory_order_relaxed);
    return type;
}

inline constexpr troupe_type_t text_type = __extension__ TROUPE_TYPE_TEXT;
inline constexpr troupe_type_t bytes_type = __extension__ TROUPE_TYPE_BYTES;
inline constexpr troupe_type_t blob_type = __extension__ TROUPE_TYPE_BLOB;
inline constexpr troupe_type_t ack_type = __extension__ TROUPE_TYPE_PUBSUB_ACK;

inline bool is_predefined(troupe_type_t type)
{
    return type.id == text_type.id || type.id == bytes_type.id || type.id == blob_type.id;
}

/* FNV-1a. */
constexpr uint64_t hash_of(const char *name, uint64_t seed)
{
    uint64_t hash = 0xcbf29ce484222325U ^ seed;
    for (; *name != '\0'; name++) {
        hash = (hash ^ static_cast<unsigned char>(*name)) * 0x100000001b3U;
    }
    return hash;
}

/* A body for a C function. It borrows from the message, unless it had to be packed. */
template <class Bytes> struct encoded {
    troupe_type_t type;
    Bytes body;
    const void *data() const { return body.data(); }
    size_t size() const { return body.size(); }
};

/* Each actor, port and inbox has a cache of its own, so no entry outlives its node.
 *
 *     slot: | hash of the name, 48 bits | type number, 16 bits | */
class type_cache
{
public:
    explicit type_cache(troupe_node_t *node) : node_(node) {}
    /* A copy starts empty, because another thread may be writing the slots. */
    type_cache(const type_cache &other) : node_(other.node_) {}
    // NOLINTNEXTLINE(bugprone-unhandled-self-assignment): that only empties the cache.
    type_cache &operator=(const type_cache &other)
    {
        node_ = other.node_;
        memset(slots_, 0, sizeof(slots_));
        return *this;
    }
    troupe_node_t *node() const { return node_; }

    template <class M> troupe_type_t get()
    {
        if constexpr (std::is_void_v<M>) {
            return {};
        } else if constexpr (predefined<M>) {
            return std::is_same_v<M, bytes> ? blob_type : text_type;
        } else {
            constexpr uint64_t hash = hash_of(name_of<M>(), sizeof(M));
            const std::atomic_ref slot(slots_[hash % slots_len]);
            /* Acquire and release: a thread that sees the number also sees the registration. */
            uint64_t id = slot.load(std::memory_order_acquire) ^ (hash << 16);
            if (id > UINT16_MAX) [[unlikely]] {
                id = register_type<M>(node_).id;
                slot.store(hash << 16 | id, std::memory_order_release);
            }
            return {static_cast<uint16_t>(id)};
        }
    }

    template <class M> auto encode(const M &message)
    {
        expect_message<stored<M>>();
        using borrowed = encoded<std::string_view>;
        const troupe_type_t type = get<stored<M>>();
        if constexpr (generated<M>) {
            return encoded<std::string>{type, pack(message)};
        } else if constexpr (std::is_same_v<M, bytes>) {
            return borrowed{type, {reinterpret_cast<const char *>(message.data()), message.size()}};
        } else if constexpr (predefined<stored<M>>) {
            return borrowed{type, message};
        } else {
            return borrowed{type, {reinterpret_cast<const char *>(&message), fixed_size<M>}};
        }
    }

private:
    static constexpr size_t slots_len = 8;
    troupe_node_t *node_;
    alignas(8) uint64_t slots_[slots_len] = {};
};

/* Whether a message is an M, whose number is `type`. Text and bytes stand in for each other. */
template <class M> bool holds(const troupe_message_t &message, troupe_type_t type)
{
    return predefined<M> ? is_predefined(message.type) : message.type.id == type.id;
}

template <class M> M decode(const troupe_message_t &message)
{
    if constexpr (generated<M>) {
        return unpack<M>({static_cast<const char *>(message.body), message.size});
    } else if constexpr (predefined<M>) {
        return from_c::make<M>(troupe_bytes_t{message.body, message.size});
    } else {
        M value{};
        if constexpr (fixed_size<M> != 0) {
            check(message.size == sizeof(M) ? TROUPE_OK : TROUPE_EBODY);
            memcpy(&value, message.body, sizeof(M));
        }
        return value;
    }
}

} // namespace troupe::detail

#endif
