# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Messages at random, in the JSON of spec/contract.md, for a contract as `troupec json` describes it. They keep
within the smallest limit that author.py sets: 7."""

import base64
import random


class Values:
    def __init__(self, seed, description):
        prefix = description["contract"] + "."
        self.random = random.Random(seed)
        self.enums = {prefix + enum["name"]: enum["values"] for enum in description.get("enums", [])}
        self.messages = {prefix + message["name"]: message["fields"]
                         for kind in ("messages", "errors") for message in description.get(kind, [])}

    def integer(self, kind):
        span = 2 ** int(kind[1:])
        low = -span // 2 if kind[0] == "i" else 0
        value = self.random.choice((low, low + span - 1, 1, low + self.random.randrange(span)))
        return value if abs(value) < 2 ** 53 else str(value)

    def value(self, kind):
        if kind in self.messages:
            return {field["name"]: self.field(field) for field in self.messages[kind]
                    if field.get("form") != "optional" or self.random.random() < 0.7}
        if kind in self.enums:
            return self.random.choice(self.enums[kind])["name"]
        if kind == "bool":
            return self.random.random() < 0.5
        if kind == "text":
            return "".join(self.random.choices('aZé"\\\n', k=self.random.randint(0, 3)))
        if kind == "bytes":
            return base64.b64encode(self.random.randbytes(self.random.randint(0, 7))).decode()
        if kind == "ref":
            return f"#{self.random.randrange(1, 2 ** 64):016x}.{self.random.randrange(1, 2 ** 64):016x}"
        if kind in ("f32", "f64"):
            return self.random.randint(-4000, 4000) / 4
        return self.integer(kind)

    def field(self, field):
        elements = range(self.random.randint(1, 3))
        if field.get("form") == "list":
            return [self.value(field["type"]) for _ in elements]
        if field.get("form") == "map":
            return {str(self.value(field["key"]["type"])): self.value(field["type"]) for _ in elements}
        return self.value(field["type"])
