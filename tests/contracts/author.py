# SPDX-FileCopyrightText: The Troupe authors
# SPDX-License-Identifier: Apache-2.0

"""Writes contracts at random: valid ones, with everything that the language has, in the worst of spelling."""

import random

WORDS = ("account amount at balance bank branch clerk code country created credit customer data debit "
         "detail entry event fee first height history holder id index item key last level limit list "
         "location market name note number order owner parent part payment place price quantity quote "
         "rate reason region result row score share side size state status step symbol text time title "
         "token total trade type unit user value version volume weight width stream raises error "
         "message deadline").split()
KEYWORDS = set("contract import enum message error service reserved oneway stream raises deadline "
               "idempotent permit".split())
BUILTIN = "bool u8 u16 u32 u64 i8 i16 i32 i64 f32 f64 text bytes ref".split()
KEYS = "u8 u16 u32 u64 i8 i16 i32 i64 text".split()


class Author:
    def __init__(self, seed, words_max=3):
        self.random = random.Random(seed)
        self.words_max = words_max
        self.remarks = []
        self.tokens = []
        self.enums = {}
        self.messages = []
        self.errors = []

    # ---- words

    def chance(self, share):
        return self.random.random() < share

    def name(self, taken, keywords=False):
        while True:
            words = self.random.choices(WORDS, k=self.random.randint(1, self.words_max))
            name = "_".join(words)[:48].rstrip("_")
            if name in taken or name in BUILTIN or (name in KEYWORDS and not keywords):
                continue
            # Names of the generated code: a struct's len and has, a method's functions.
            if name.startswith("has_") or name.endswith(("_len", "_type", "_result")):
                continue
            taken.add(name)
            return name

    def numbers(self, count):
        numbers = self.random.sample(range(1, 40 if self.chance(0.9) else 65536), count)
        return [str(number) for number in (sorted(numbers) if self.chance(0.7) else numbers)]

    def put(self, *tokens):
        self.tokens += tokens

    def doc(self):
        for _ in range(self.random.choice((0, 0, 0, 1, 2))):
            self.put("\n/// " + " ".join(self.random.choices(WORDS, k=self.random.randint(1, 9))) + "\n")

    # ---- types

    def limit(self):
        if self.chance(0.3):
            self.put("(", self.random.choice(("7", "100", "1KiB", "65536")), ")")

    def plain(self, keys=False):
        """A type; returns its name, or None for one that has no defaults."""
        choices = (KEYS if keys else BUILTIN) + list(self.enums)
        if not keys and self.messages and self.chance(0.2):
            self.put(self.random.choice(self.messages))
            return None
        name = self.random.choice(choices)
        self.put(name)
        if name in ("text", "bytes"):
            self.limit()
        return name

    def preset(self, name):
        if name in self.enums:
            return self.random.choice(self.enums[name])
        if name == "bool":
            return self.random.choice(("true", "false"))
        if name == "text":
            return self.random.choice(('""', '"ab c"', r'"\"x\\"', '"é"'))
        if name[0] == "u":
            return str(self.random.choice((0, 1, 255)))
        if name[0] == "i":
            return self.random.choice(("0", "-128", "- 1", "127"))
        return self.random.choice(("0", "-1.5", "2e-3", "100"))

    def type(self):
        form = self.random.choice("pppplmo")
        if form == "p":
            name = self.plain()
            if name not in (None, "bytes", "ref") and self.chance(0.3):
                preset = self.preset(name)
                self.put("=", *([preset] if name == "text" else preset.split(" ")))
        elif form == "o":
            self.plain()
            self.put("?")
        elif form == "l":
            self.put("[")
            self.plain()
            self.put("]")
            self.limit()
        else:
            self.put("{")
            self.plain(keys=True)
            self.put(":")
            self.plain()
            self.put("}")
            self.limit()

    # ---- declarations

    def reserved(self, numbers):
        if numbers:
            self.put("reserved", numbers[0])
            for number in numbers[1:]:
                self.put(",", number)
            self.put(";")

    def enum(self, name):
        self.put("enum", name, "{")
        taken = {"none"}
        numbers = self.numbers(self.random.randint(1, 8))
        values = []
        for number in numbers[:-1] or numbers:
            self.doc()
            values.append(self.name(taken, keywords=True))
            self.put(number, values[-1], ";")
        self.reserved(numbers[len(values):])
        self.put("}")
        self.enums[name] = values

    def fields(self):
        self.put("{")
        taken = set()
        numbers = self.numbers(self.random.randint(0, 9))
        for number in numbers[1:]:
            self.doc()
            self.put(number, self.name(taken, keywords=True), ":")
            self.type()
            self.put(";")
        self.reserved(numbers[:1])
        self.put("}")

    def message(self, name):
        self.put("message", name)
        if self.chance(0.2):
            self.put("(", "1MiB", ")")
        self.fields()
        self.messages.append(name)

    def error(self, name):
        self.put("error", str(len(self.errors) + 1), name)
        self.fields()
        self.errors.append(name)

    def clauses(self, oneway):
        clauses = []
        if self.errors and not oneway and self.chance(0.4):
            raised = self.random.sample(self.errors, self.random.randint(1, len(self.errors)))
            clauses.append(["raises"] + " , ".join(raised).split())
        if self.chance(0.3):
            clauses.append(["deadline", self.random.choice(("500ms", "2s", "5min"))])
        if self.chance(0.3):
            clauses.append(["idempotent"])
        if self.chance(0.3):
            clauses.append(["permit", '"clerk"'])
        self.random.shuffle(clauses)
        for clause in clauses:
            self.put(*clause)

    def service(self, name):
        self.put("service", name, "{")
        taken = set()
        for number in self.numbers(self.random.randint(0, 9)):
            self.doc()
            oneway = self.chance(0.2)
            self.put(number, *(["oneway"] if oneway else []), self.name(taken, keywords=True), "(")
            if self.messages and self.chance(0.7):
                self.put(self.random.choice(self.messages))
            self.put(")")
            if self.messages and not oneway and self.chance(0.6):
                self.put("->", *(["stream"] if self.chance(0.3) else []),
                         self.random.choice(self.messages))
            self.clauses(oneway)
            self.put(";")
        self.put("}")

    # ---- the whole

    def space(self, before, token):
        """What stands between two tokens: anything that parts them, remarks too."""
        glued = before and (before[-1].isalnum() or before[-1] in '_"') and token[0].isalnum()
        roll = self.random.random()
        if roll < 0.02 and not token.startswith("\n///") and not before.endswith("\n"):
            words = self.random.choices(WORDS, k=self.random.randint(0, 3))
            remark = "// " + " ".join(words) + "." if words else "//"
            self.remarks.append(remark)
            return self.random.choice((" ", "\n", "\n\n\n")) + remark + "\n"
        if roll < 0.1:
            return self.random.choice(("\n", "\n\n", "\t", "  ", "\r\n"))
        return " " if glued or before == "-" or roll < 0.7 else ""

    def write(self):
        """The text of a contract."""
        taken = set()
        self.doc()
        self.put("contract", self.name(taken), ";")
        for _ in range(self.random.randint(0, 9)):
            self.doc()
            kind = self.random.choice((self.enum, self.message, self.message, self.error, self.service))
            kind(self.name(taken))
        text = ""
        before = ""
        for token in self.tokens:
            text += self.space(before, token) + token
            before = token
        return text
