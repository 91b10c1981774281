/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* Every kind of field that `troupec --cpp` writes has the encoding of the C struct. */

#include <troupe/troupe.hpp>

#include "expect.hpp"
#include "kinds.troupe.hpp"
#include "time.troupe.hpp"

/* From JSON to C, to MessagePack, to C++, and back to the same MessagePack. */
template <class M> static M round_trip(std::string_view json)
{
    using traits = troupe::detail::message_of<M>;
    troupe::detail::arena arena(65536);
    typename traits::c_type in_c;
    char packed[1024];
    size_t size = 0;
    troupe::check(troupe_layout_unpack_json(traits::layout, json.data(), json.size(), &arena.memory, &in_c, nullptr));
    troupe::check(troupe_layout_pack(traits::layout, &in_c, packed, sizeof(packed), &size, nullptr));
    const M owned = troupe::unpack<M>({packed, size});
    EXPECT(troupe::pack(M(owned)) == std::string_view(packed, size));
    EXPECT_ERROR(TROUPE_EBODY, troupe::unpack<M>({packed, size - 1}));
    return owned;
}

int main()
{
    EXPECT(troupe::pack(round_trip<kinds::defaults>("{}")) == troupe::pack(kinds::defaults{}));
    round_trip<kinds::nothing>("{}");
    const auto some =
        round_trip<kinds::optionals>(R"({"truth":false,"text":"","bytes":"AAE=","color":"blue","point":{"x":1}})");
    EXPECT(some.truth == false && !some.i64 && some.bytes->size() == 2 && some.point->y == -7);
    const auto lists =
        round_trip<kinds::lists>(R"({"truths":[false,true],"floats":[1.5],"texts":["a",""],"colors":["red"]})");
    EXPECT(lists.truths.at(1) && lists.colors.at(0) == kinds::color::red);
    const auto maps =
        round_trip<kinds::maps>(R"({"by_text":{"a":{"x":2}},"by_color":{"red":"green"},"by_sign":{"-1":2,"1":3}})");
    EXPECT(maps.by_text.at("a").x == 2 && maps.by_sign.at(-1) == 2);
    const auto tree = round_trip<kinds::tree>(
        R"({"name":"a","left":{"name":"b","children":[{"name":"c"}]},"named":{"d":{"name":"e"}}})");
    EXPECT(tree.left->children.at(0).name == "c" && tree.named.at("d").name == "e");

    EXPECT_ERROR(TROUPE_EBODY, troupe::pack(kinds::scalars{})); /* Its enum is not set. */
    const kinds::scalars scalars{.i8 = -3, .ref = {1, 2}, .color = kinds::color::blue};
    const auto back = troupe::unpack<kinds::scalars>(troupe::pack(scalars));
    EXPECT(back.i8 == -3 && back.ref.id == 2 && back.color == scalars.color);

    const time_::request::request_ method{round_trip<time_::delete_>(R"({"std":[{"back":{"outer":{}},"reply":"x"}]})")};
    EXPECT(method.request.std.at(0).back.outer.name == time_::class_::default_);
    static_assert(troupe::detail::method_of<time_::request::request_>::index == 1);
}
