/* SPDX-FileCopyrightText: The Troupe authors
 * SPDX-License-Identifier: Apache-2.0 */

/* <troupe/troupe.hpp> on real nodes. The cases share few classes, because each one takes long to compile. */

#include <troupe/troupe.hpp>

#include <semaphore>
#include <unistd.h>

#include "bank.troupe.hpp"
#include "expect.hpp"
#include "plugin.hpp"

using namespace std::chrono_literals;
using std::string;
using troupe::context;
using troupe::task;

namespace
{

constexpr auto patience = 20s;

#define EVENTUALLY(condition)                                                                                          \
    for (int tries = 0; !(condition); tries++, usleep(1000)) {                                                         \
        expect(tries < 20000, __FILE__, __LINE__, #condition);                                                         \
    }

struct Number {
    static constexpr auto name = "test.number";
    using reply = Number;
    double value;
};
struct Tick {
    static constexpr auto name = "test.tick";
};
struct Padded {
    static constexpr auto name = "test.padded";
    char first;
    double second;
};
struct Pointer {
    static constexpr auto name = "test.pointer";
    const char *text;
};
static_assert(!troupe::detail::sendable<Padded> && !troupe::detail::sendable<Pointer> &&
              !troupe::detail::sendable<int>);

using Talks = troupe::takes<string(string)>;
using Peer = troupe::ref<Talks>;
using Token = std::shared_ptr<int>;
static_assert(!std::is_convertible_v<Peer, troupe::ref<troupe::takes<Tick>>>);

/* Writes to a member of the actor when its coroutine or callback is destroyed. */
struct Local {
    Token &token;
    ~Local() { ++*token; }
};

std::atomic<uint64_t> acknowledged; /* The last subscription's tag, or else its actor. */

/* Does what a text says. Its peer is the test's inbox, so the test decides when an ask ends. */
struct Puppet {
    using protocol = troupe::takes<string(string), Number, Tick, bank::entry(bank::account)>;
    Peer peer;
    Token token;
    troupe::proxy<bank::teller> teller;
    troupe::kind<Talks> nowhere;
    string notes{};
    troupe::timer timer{};
    troupe::subscription news{};

    void start(context &self)
    {
        news = self.subscribe("news");
        if (!peer) {
            throw std::logic_error("no peer");
        }
    }
    void subscribed(context &self, const troupe_pubsub_ack_t &ack)
    {
        acknowledged = ack.tag != 0 ? ack.tag : self.ref_of(this).raw().id;
    }
    void signal(context &, const troupe_signal_t &) { notes += "signal "; }
    troupe_directive_t supervise(const troupe_failure_t &) const { return TROUPE_RESUME; }
    void stop(context &, troupe_err_t) const
    {
        if (notes == "bad stop") {
            throw 1;
        }
    }
    void on(context &self, Tick) { self.tell(peer, "tick " + self.topic()); }
    bank::entry on(context &, const bank::account &account) { return account.history.at(0); }
    troupe::later on(context &self, Number number)
    {
        self.ask(peer, "callback", 1h)
            .then([this, &self, number, asker = self.sender(), kept = token](const auto &answer) {
                notes += "callback ";
                answer ? self.reply(asker, number) : self.fail(asker, answer.code());
            });
        return {};
    }
    task<string> inner(context &self, bool waits)
    {
        const Local local{token};
        if (waits) {
            co_return co_await self.ask(peer, "inner", 1h);
        }
        co_return "";
    }
    task<string> on(context &self, const string &order)
    {
        const Local local{token};
        string next = order;
        if (order == "ask") {
            next = co_await self.ask(peer, order, 1h);
        } else if (order == "nested") {
            next = co_await inner(self, true);
        } else if (order == "request") {
            next = co_await self.request<string>("help", order, 1h);
        } else if (order == "entity") {
            self.tell(peer, order);
            next = co_await self.ask(nowhere["key"], order, 1h);
        } else if (order == "call") {
            const bank::teller::open open{{.id = 1}};
            next = (co_await self.call(teller, open)).owner;
        } else if (order == "both") {
            auto first = self.ask(peer, "first", 1h);
            auto second = self.ask(peer, "second", 1h);
            next = co_await first;
            next += co_await second;
            EXPECT_ERROR(TROUPE_EINVAL, co_await second);
        } else if (order == "itself") {
            next = co_await self.ask(self.ref_of(this), order, 10ms);
        }
        for (int i = 0; order == "loop" && i < 100000; i++) {
            co_await inner(self, false);
        }
        act(self, next);
        co_return order == "notes" || next == "notes" ? notes : next;
    }
    void act(context &self, const string &order)
    {
        if (order == "throw") {
            throw std::runtime_error("thrown");
        } else if (order == "refuse") {
            throw troupe::refusal(TROUPE_EPERM);
        } else if (order == "note" || order == "bad stop") {
            notes += order;
        } else if (order == "timers") {
            const troupe::timer cancelled = self.after(0ms, "note");
            timer = self.every(1ms, "note");
            timer = self.after(5ms, Tick{});
        } else if (order == "again") {
            news = self.subscribe("news");
        } else if (order == "switch") {
            news = self.subscribe_pattern("sport.*", {.tag = 1});
        } else if (order == "publish") {
            self.publish("help", order);
        } else if (order == "child") {
            self.tell(self.spawn<Puppet>(peer, token, teller, nowhere), Tick{});
        }
    }
};

struct Teller {
    using service = bank::teller;
    Peer peer;
    int64_t sum = 0;

    task<bank::account> on(context &self, service::open call)
    {
        if (call.request.id == 1) {
            call.request.owner = co_await self.ask(peer, "owner", 1h);
        }
        if (call.request.owner == "poor") {
            throw troupe::raised(bank::no_funds{5});
        }
        if (call.request.owner == "throw") {
            throw std::runtime_error("thrown");
        }
        call.request.last.amount = sum;
        co_return std::move(call.request);
    }
    task<> on(context &self, service::ping1)
    {
        co_await self.sleep(0ms);
        self.tell(peer, "ping");
    }
    task<> on(context &, service::ping2) { co_return; }
    void on(context &, const service::note &call)
    {
        if (call.request.amount < 0) {
            throw troupe::raised(bank::not_allowed{});
        }
        sum += call.request.amount;
    }
};

struct Stage {
    Token token = std::make_shared<int>();
    troupe::node node{{"node.bind", "127.0.0.1:0"}};
    troupe::inbox inbox = node.open_inbox();
    Peer peer = inbox.accept<string(string)>();
    troupe::ref<> servant = serve();
    troupe::proxy<bank::teller> teller = node.connect<bank::teller>();
    troupe::ref<Puppet::protocol> puppet = spawn(peer);

    troupe::ref<> serve()
    {
        troupe_serve_options_t options = TROUPE_SERVE_OPTIONS_INIT;
        options.permit = [](void *, troupe_text_t, const char *) { return true; };
        return node.serve_with<Teller>(options, peer);
    }
    troupe::ref<Puppet::protocol> spawn(Peer with)
    {
        teller.wait(patience);
        acknowledged = 0;
        const auto made = node.spawn<Puppet>(with, token, teller, node.open_kind<Talks>("nowhere"));
        EVENTUALLY(acknowledged == made.raw().id);
        return made;
    }
    string ask(const string &order) { return node.ask(puppet, order, patience); }
    string next() { return inbox.receive(patience).as<string>(); }
    troupe::ref<> asker() { return inbox.receive(patience).sender(); }

    /* Asks the puppet without waiting, and gives the puppet's own asker. `outcome` cannot be a timeout. */
    troupe::port port = node.open_port();
    troupe::inbox answers = node.open_inbox();
    troupe::ref<> suspend(const string &order)
    {
        troupe::check(troupe_port_request(port.raw(), answers.raw(), "news", nullptr, troupe::detail::text_type,
                                          order.data(), order.size(), 3600000));
        const auto asked = inbox.receive(patience);
        expect(bool(asked), __FILE__, __LINE__, asked ? "" : (order + ": " + outcome()).c_str());
        return asked.sender();
    }
    string outcome()
    {
        const auto letter = answers.receive(patience);
        troupe_err_t err = TROUPE_OK;
        EXPECT(letter && troupe_letter_answer(letter.raw(), nullptr, &err));
        return err == TROUPE_OK ? letter.as<string>() : troupe_err_name(err);
    }
    uint64_t dropped()
    {
        troupe_stats_t stats{};
        stats.size = sizeof(stats);
        troupe::check(troupe_node_stats(node.raw(), 20000, &stats));
        return stats.user.dropped[TROUPE_DROP_NO_ACTOR];
    }
};

void an_exception_restarts_and_a_refusal_does_not(Stage &s)
{
    s.ask("note");
    EXPECT_ERROR(TROUPE_EPERM, s.ask("refuse"));
    s.inbox.reply(s.suspend("ask"), "refuse");
    EXPECT(s.outcome() == "TROUPE_EPERM" && s.ask("notes") == "note");
    EXPECT_ERROR(TROUPE_EFAILED, s.ask("throw"));
    EXPECT(s.ask("notes").empty());
    s.ask("bad stop");
    s.inbox.reply(s.suspend("nested"), "throw");
    EXPECT(s.outcome() == "TROUPE_EFAILED" && s.ask("notes").empty());
    EXPECT_ERROR(TROUPE_EFAILED, s.node.ask(s.puppet, bank::account{}, patience));
}

void co_await_gives_the_reply_or_throws(Stage &s)
{
    s.inbox.subscribe("help");
    for (const char *order : {"ask", "nested", "request", "call"}) {
        s.inbox.reply(s.suspend(order), "fine");
        EXPECT(s.outcome() == "fine");
        s.inbox.fail(s.suspend(order), TROUPE_EBUSY);
        EXPECT(s.outcome() == "TROUPE_EBUSY");
    }
    s.inbox.reply(s.suspend("ask"), Tick{});
    EXPECT(s.outcome() == "TROUPE_ETYPE");
    const auto first = s.suspend("both");
    s.inbox.reply(s.asker(), "2");
    s.inbox.reply(first, "1");
    EXPECT(s.outcome() == "12" && s.ask("loop") == "loop");
    EXPECT_ERROR(TROUPE_ETIMEOUT, s.ask("itself"));
}

void nothing_changes_an_actor_while_it_awaits(Stage &s)
{
    s.ask("child");
    const Peer child(s.asker().raw());
    s.node.ask(child, "switch", patience);
    EVENTUALLY(acknowledged == 1);
    s.inbox.tell(s.puppet, Number{1.5});
    const auto callback = s.asker();
    const auto handler = s.suspend("ask");
    const long owners = s.token.use_count();
    s.node.kill(child);
    EVENTUALLY(s.token.use_count() == owners - 2); /* The parent has freed the arguments. */
    s.inbox.tell(s.puppet, "note");
    s.inbox.reply(callback, "");
    s.inbox.reply(handler, "notes");
    EXPECT(s.outcome().empty() && s.inbox.receive(patience).as<Number>().value == 1.5);
    EXPECT(s.next() == "note" && s.ask("notes") == "signal callback note");
}

void a_stop_in_each_suspended_state_frees_all(Stage &s)
{
    s.inbox.subscribe("help");
    for (const string order : {"ask", "nested", "request", "call", "entity", "both"}) {
        s.inbox.tell(s.puppet, Number{1});
        s.inbox.tell(s.puppet, Number{2});
        const auto postponed = s.asker();
        const auto open = s.asker();
        const auto handler = s.suspend(order);
        EXPECT(order != "both" || s.next() == "second");
        s.inbox.reply(postponed, "");
        s.node.kill(s.puppet);
        EXPECT(s.outcome() == "TROUPE_ESTOPPED");
        EVENTUALLY(s.token.use_count() == 1);
        EXPECT(std::exchange(*s.token, 0) == (order == "nested" ? 2 : 1));
        s.inbox.reply(open, "late");
        s.inbox.reply(handler, "late");
        s.puppet = s.spawn(s.peer);
    }
    s.suspend("call");
    s.node.kill(s.servant);
    EXPECT(s.outcome() == "TROUPE_ESTOPPED");
    s.suspend("nested");
    s.node.stop(0ms);
}

void a_restart_frees_open_asks_and_a_resume_keeps_the_state(Stage &s)
{
    s.inbox.tell(s.puppet, Number{1});
    const auto open = s.asker();
    EXPECT_ERROR(TROUPE_EFAILED, s.ask("throw"));
    s.ask("child");
    s.puppet = decltype(s.puppet)(s.asker().raw());
    s.inbox.reply(open, "late");
    s.ask("note");
    EXPECT_ERROR(TROUPE_ETIMEOUT, s.ask("itself"));
    EXPECT(s.ask("notes") == "note");
    EXPECT_ERROR(TROUPE_EFAILED, s.spawn(Peer()));
}

void timers_and_subscriptions_end_with_their_variables(Stage &s)
{
    s.ask("timers");
    EXPECT(s.next() == "tick " && s.ask("notes").empty());
    s.ask("again");
    s.node.publish("news", Tick{});
    EXPECT(s.next() == "tick news");
    s.ask("switch");
    EVENTUALLY(acknowledged == 1);
    s.node.publish("news", Tick{});
    s.node.publish("sport.chess", Tick{}, TROUPE_PUBLISH_OPTIONS_INIT);
    EXPECT(s.next() == "tick sport.chess");
    {
        const troupe::subscription help = s.inbox.subscribe_pattern("*");
        s.ask("publish");
        EXPECT(s.inbox.receive(patience).topic() == "help");
    }
    EXPECT_ERROR(TROUPE_ENOSUBSCRIBER, s.node.request("help", Number{1}, patience));
    EXPECT(!s.inbox.receive(-1ms));
    const troupe::subscription outlives_inbox = s.node.open_inbox().subscribe("news");
}

void a_poison_comes_after_the_tells_of_its_port(Stage &s)
{
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 200; i++) {
            s.port.tell(s.puppet, "");
        }
        s.port.poison(s.puppet);
        EVENTUALLY(s.token.use_count() == 1);
        EXPECT(std::exchange(*s.token, 0) == 200);
        s.puppet = s.spawn(s.peer);
    }
    for (int i = 0; i < 10; i++) {
        s.node.tell(s.puppet, "note");
    } /* Nobody reads the replies. */
    EXPECT(s.ask("notes").size() == 40);
}

void a_foreign_message_is_refused_or_counted(Stage &s)
{
    const troupe::ref<troupe::takes<Tick(bank::entry), troupe::bytes(troupe::bytes)>> wrong(s.puppet.raw());
    s.ask("note");
    EXPECT_ERROR(TROUPE_ETYPE, s.node.ask(wrong, bank::entry{}, patience));
    s.port.tell(wrong, bank::entry{});
    EVENTUALLY(s.dropped() == 1);
    troupe_type_t type{};
    troupe_letter_t *none = nullptr;
    troupe::check(troupe_type_find(s.node.raw(), "bank.account", &type));
    EXPECT(troupe_inbox_ask(s.inbox.raw(), wrong.raw(), type, "\xc1", 1, 20000, &none) == TROUPE_EBODY);
    EXPECT(none == nullptr);
    EXPECT(s.node.ask(wrong, troupe::bytes(3), patience).size() == 3 && s.ask("notes") == "note");
    EXPECT_ERROR(TROUPE_EBODY, s.node.tell(wrong, bank::entry{.text = string(101, 'x')}));
    EXPECT_ERROR(TROUPE_EINVAL, s.node.ask(s.puppet, "", 9999h));
    EXPECT_ERROR(TROUPE_ECONFIG, troupe::node({{"node.bnid", "x"}}));
}

void a_servant_replies_raises_and_restarts(Stage &s)
{
    using teller = bank::teller;
    s.teller.call(teller::note{{.amount = 7}});
    s.teller.call(teller::ping2{});
    s.teller.send(teller::ping1{});
    EXPECT(s.next() == "ping");
    EXPECT_ERROR(TROUPE_ERAISED, s.teller.call(teller::note{{.amount = -1}}));
    try {
        s.teller.call(teller::open{{.owner = "poor"}});
        EXPECT(false);
    } catch (const troupe::raised<bank::no_funds> &raised) {
        EXPECT(raised.data.missing == 5);
    }
    s.inbox.reply(s.suspend("call"), "poor");
    EXPECT(s.outcome() == "TROUPE_ERAISED" && s.teller.call(teller::open{}).last.amount == 7);
    EXPECT_ERROR(TROUPE_EFAILED, s.teller.call(teller::open{{.owner = "throw"}}));
    EXPECT(s.teller.call(teller::open{}).last.amount == 0);
}

void the_instance_of_a_one_way_call_lives_while_it_awaits(Stage &s)
{
    troupe_serve_options_t serve = TROUPE_SERVE_OPTIONS_INIT;
    troupe_proxy_options_t proxy = TROUPE_PROXY_OPTIONS_INIT;
    serve.name = "parallel";
    serve.instances = TROUPE_INSTANCE_CALL;
    proxy.servant = s.node.serve_with<Teller>(serve, s.peer).raw();
    s.node.connect<bank::teller>(proxy).send(bank::teller::ping1{});
    EXPECT(s.next() == "ping");
}

void a_thread_reads_the_stream_of_a_c_servant(Stage &s)
{
    static bank_teller_methods_t methods{};
    methods.quotes = [](troupe_actor_t *, void *, troupe_call_t *call, const bank_query_t *) {
        const market_quote_t quote = {TROUPE_TEXT("A"), 1, 2, MARKET_PLACE_FRANKFURT};
        EXPECT(troupe_call_reply(call, &quote) == TROUPE_OK);
        EXPECT(troupe_call_reply(call, &quote) == TROUPE_OK);
        return troupe_call_end(call);
    };
    string symbols;
    const auto add = [&](const market::quote &quote) { symbols += quote.symbol; };
    EXPECT_ERROR(TROUPE_EMETHOD, s.teller.stream(bank::teller::quotes{}, patience, add));
    troupe::node other;
    const troupe_servant_t servant = bank_teller_servant(&methods, nullptr);
    troupe_proxy_options_t options = TROUPE_PROXY_OPTIONS_INIT;
    troupe::check(troupe_serve(other.raw(), &servant, nullptr, &options.servant));
    s.teller = other.connect<bank::teller>(options); /* This proxy outlives its node. */
    s.teller.stream(bank::teller::quotes{}, patience, add);
    EXPECT(symbols == "AA");
}

/* The other node registers the contract's message in C, and has other type numbers. */
void messages_cross_to_a_c_actor_and_back(Stage &s)
{
    static troupe_behavior_t echo{};
    echo.size = sizeof(echo);
    echo.name = "echo";
    echo.receive = [](troupe_actor_t *self, void *, const troupe_message_t *message) {
        bank_account_t account = *static_cast<const bank_account_t *>(message->body);
        account.id = account.limits[0].key.size + account.parent->id;
        return bank_account_tell(self, message->sender, message->type, &account);
    };
    troupe::node other{{"node.bind", "127.0.0.1:0"}, {"cluster.seeds", s.node.address()}};
    troupe_type_t type{};
    troupe_ref_t made{};
    troupe::check(bank_account_type(other.raw(), &type));
    troupe::check(troupe_node_spawn(other.raw(), &echo, nullptr, &made));
    const troupe::ref<troupe::takes<bank::account(bank::account)>> remote(made);
    bank::account account{.note = string(999, 'n'), .parent = bank::account{.id = 4}};
    account.limits["day"] = 9;
    account.history.resize(2);
    const auto back = s.node.ask(remote, account, patience);
    EXPECT(back.id == 7 && back.note == account.note && back.limits.at("day") == 9);
    EXPECT(back.history.at(1).text == "none" && !back.parent->parent && !back.parent->note);
    EXPECT(other.ask(remote, account, patience).id == 7);
    other.tell(s.puppet, Tick{});
    EXPECT(s.next() == "tick ");
}

struct Parcel {
    using reply = Parcel;
    std::vector<std::unique_ptr<Token>> items; /* It claims to be copyable. */
};
struct Block {
    Token token;
    std::binary_semaphore *gate;
};

struct Courier {
    using protocol = troupe::takes<Parcel, Memo, Block, void(bank::account)>;
    Peer peer;
    troupe::ref<protocol> next{};

    task<Parcel> on(context &self, Parcel parcel) const
    {
        if (next) {
            co_return co_await self.ask(next, troupe::moved(parcel), patience);
        }
        co_return co_await self.offload(
            [](Parcel given) {
                EXPECT(given.items.at(0));
                return given;
            },
            std::move(parcel));
    }
    void on(context &self, const Memo &memo) const
    {
        if (memo.name == "plugin") {
            spawn_in_plugin(self, self.ref_of(this));
        } else if (memo.name == "timers") {
            self.every(1h, memo);
            self.after(0ms, Memo{"timer", memo.token});
        } else if (memo.name == "exit") {
            std::exit(7); // NOLINT(concurrency-mt-unsafe)
        } else {
            self.tell(peer, memo.name);
        }
    }
    task<> on(context &self, Block block) const
    {
        auto work = self.offload([](const Block &given) { given.gate->acquire(); }, block);
        self.after(1h, bank::account{});
        self.tell(peer, "blocked");
        co_await work;
    }
    void on(context &self, const bank::account &account) const { self.publish("seen", account.last); }
    void start(context &self) const { self.subscribe<bank::account>("accounts"); }
    void signal(context &self, const troupe_signal_t &) const { self.tell(peer, "ended"); }
};

void any_struct_is_a_message_within_its_node(Stage &s)
{
    const long owners = s.token.use_count();
    const auto courier = s.node.spawn<Courier>(s.peer, s.node.spawn<Courier>(s.peer));
    Parcel parcel;
    const Token *item = parcel.items.emplace_back(new Token(s.token)).get();
    EXPECT(s.node.ask(courier, std::move(parcel), patience).items.at(0).get() == item);
    EXPECT_ERROR(TROUPE_EFAILED, s.node.ask(courier, Parcel{}, patience));
    s.port.tell(courier, Memo{"timers", s.token});
    EXPECT(s.next() == "timer");
    s.inbox.subscribe("memos");
    s.answers.subscribe("memos");
    s.node.publish("memos", Memo{"both", s.token});
    EXPECT(s.inbox.receive(patience).as<Memo>().name == "both" &&
           s.answers.receive(patience).as<Memo>().name == "both");
    s.port.tell(s.inbox.accept<Padded>(), Padded{'a', 2});
    const auto letter = s.inbox.receive(patience);
    EXPECT(!letter.is<Pointer>() && letter.as<Padded>().second == 2);
    EXPECT_ERROR(TROUPE_EBUSY, letter.as<Padded>());

    /* The work of a stopped actor keeps its arguments. */
    static std::binary_semaphore gate(0);
    s.node.tell(courier, Block{s.token, &gate});
    EXPECT(s.next() == "blocked");
    s.node.kill(courier);
    EVENTUALLY(s.token.use_count() == owners + 1);
    gate.release();
    EVENTUALLY(s.token.use_count() == owners);
}

/* This is the first case, so the arguments of the puppet and of the plugin's child have the same number. */
void a_shared_object_shares_messages_and_no_state(Stage &s)
{
    s.node.tell(s.node.spawn<Courier>(s.peer), Memo{"plugin", {}});
    const string both = s.next() + s.next();
    EXPECT(both == "endedchild" || both == "childended");
    EXPECT_ERROR(TROUPE_EFAILED, s.ask("throw"));
    EXPECT(s.ask("restarted") == "restarted");
}

void an_expected_error_fails_only_its_request(Stage &s)
{
    s.ask("note");
    s.teller.call(bank::teller::note{{.amount = 7}});
    for (int i = 0; i < 15; i++) {
        s.inbox.fail(s.suspend("call"), TROUPE_ETIMEOUT);
        EXPECT(s.outcome() == "TROUPE_ETIMEOUT");
    }
    EXPECT(s.ask("notes") == "note" && s.teller.call(bank::teller::open{}).last.amount == 7);
}

/* test_header.sh talks to this program as a NATS client, and reads its metrics. */
struct Program {
    troupe::node &node;
    explicit Program(troupe::node &of) : node(of)
    {
        node.spawn<Courier>();
        troupe::counter(node.raw(), "a_total", "A.", {{"y", "2"}, {"x", "1"}}).add(3);
        troupe::gauge(node.raw(), "b", "B.").set(-1.5);
        const troupe::histogram sizes(node.raw(), "c", "C.", {0.1, 1}, {{"x", "1"}});
        for (const double size : {0.0, 1.0, 4.0}) {
            sizes.observe(size);
        }
        EXPECT_ERROR(TROUPE_EINVAL, troupe::counter(node.raw(), "d", "D."));
        std::fprintf(stderr, "monitor %s\n", troupe_monitor_address(node.raw()));
    }
    Program(Program &&) = delete;
    void before_stop()
    {
        node.publish("last", "word");
        std::fputs("stopping, ", stdout);
    }
    ~Program() { std::puts("stopped"); }
};

void run(const char *name, void (*body)(Stage &))
{
    std::fprintf(stderr, "%s\n", name);
    std::weak_ptr<int> token;
    {
        Stage stage;
        token = stage.token;
        body(stage);
    }
    EXPECT(token.expired());
}

} // namespace

static void settings_reach_their_variables()
{
    std::vector<std::string> banks{"a"};
    std::string name = "kept";
    troupe::duration wait{1};
    bool is_open = false;
    double tax = 0;
    int8_t floor = 0;
    troupe::program program;
    program.setting("my.banks", banks, "");
    program.setting("my.name", name, "");
    program.setting("my.wait_ms", wait, "");
    program.setting("my.is_open", is_open, "");
    program.setting("my.tax", tax, "");
    program.setting("my.floor", floor, "", {.is_required = true});
    EXPECT_ERROR(TROUPE_EINVAL, program.setting("my.wait", wait, ""));
    EXPECT_ERROR(TROUPE_EINVAL, program.setting("my.keys", banks, "", {.is_secret = true}));
    EXPECT_ERROR(TROUPE_EINVAL, program.setting("my.peers", banks, "", {.is_address = true}));
    uint16_t pause_ms = 0;
    program.setting("my.pause_ms", pause_ms, "");
    const auto check = [&](std::vector<const char *> words) {
        words.insert(words.begin(), {"cases", "--check"});
        return program.run(int(words.size()), const_cast<char **>(words.data()), [](troupe::node &) {});
    };
    EXPECT(check({"--my.banks=b,c", "--my.wait_ms=2s", "--my.is_open=yes", "--my.tax=0.5", "--my.floor=-3"}) == 0);
    EXPECT(banks == std::vector<std::string>{"b", "c"} && name == "kept" && wait.count() == 2000);
    EXPECT(is_open && tax == 0.5 && floor == -3);
    EXPECT(check({"--my.floor=128"}) == 2 && check({}) == 2);
    EXPECT(check({"--my.floor=1", "--my.pause_ms=5s"}) == 0 && pause_ms == 5000);
    EXPECT(check({"--my.floor=1", "--my.pause_ms=65536"}) == 2);
    EXPECT(check({"--my.floor=1", "--my.tax=nan"}) == 2);

    int skew_ms = 0;
    double step_ms = 0;
    uint64_t cache = 7;
    program.setting("my.skew_ms", skew_ms, "");
    program.setting("my.step_ms", step_ms, "");
    program.setting("my.cache", cache, "");
    EXPECT(setenv("TROUPE_MY_CACHE", "", 1) == 0); // NOLINT(concurrency-mt-unsafe): no node runs.
    EXPECT(check({"--my.floor=1", "--my.skew_ms=-2s", "--my.step_ms=1.5 s"}) == 0);
    EXPECT(skew_ms == -2000 && step_ms == 1500 && cache == 7);
    EXPECT(check({"--my.floor=1", "--my.cache=8GiB"}) == 0 && cache == uint64_t{8} << 30);
    for (const char *wrong : {"--my.skew_ms=1000h", "--my.skew_ms=1.5s", "--my.skew_ms=s",
                              "--my.skew_ms=", "--my.cache=5m", "--my.cache=-1", "--my.tax=1s"}) {
        EXPECT(check({"--my.floor=1", wrong}) == 2);
    }
}

static void a_local_type_is_known_in_the_spelling_of_another_compiler()
{
    using troupe::detail::local_type_of;
    auto foreign = local_type_of<std::vector<long>>;
    foreign.spelling = "std::vector<signed long>";
    foreign.home = nullptr;
    EXPECT(foreign == local_type_of<std::vector<long>>);
    EXPECT(foreign != local_type_of<std::vector<int>>);
}

static std::optional<troupe::hub::login> log_in(std::string_view token)
{
    using clock = std::chrono::system_clock;
    if (token == "later") {
        throw troupe::error(TROUPE_EAGAIN);
    }
    if (token == "malformed") {
        throw std::invalid_argument("no token");
    }
    return troupe::hub::login{{"ann"}, token == "fresh" ? clock::now() + 1h : clock::time_point()};
}

static void an_authenticator_admits_rejects_and_postpones()
{
    troupe::node node;
    const troupe::hub hub(node, log_in);
    troupe_hub_probe_t *probe = nullptr;
    troupe_hub_heard_t heard;
    troupe_hub_info_t info{};
    info.size = sizeof(info);
    troupe::check(troupe_hub_probe_open(hub.raw(), nullptr, &probe));
    for (const char *command : {"auth:expired", "auth:malformed", "auth:fresh"}) {
        troupe::check(troupe_hub_probe_send(probe, command));
        troupe::check(troupe_hub_probe_next(probe, 20000, &heard));
    }
    troupe::check(troupe_hub_probe_send(probe, "auth:later"));
    EXPECT(troupe_hub_probe_next(probe, 20000, &heard) == TROUPE_ESTOPPED);
    EXPECT(troupe_hub_get(hub.raw(), &info) == TROUPE_OK && info.refused == 2);
    troupe_hub_probe_close(&probe);
}

#define RUN(name) run(#name, name)

int main(int argc, char **argv) // NOLINT(bugprone-exception-escape): an exception fails the test.
{
    if (argc == 2) {
        static troupe::node node;
        node.open_port().tell(node.spawn<Courier>(), Memo{argv[1], {}});
        return pause();
    }
    if (argc > 2) {
        return troupe::run(argc, argv, [](troupe::node &node) { return Program(node); });
    }
    settings_reach_their_variables();
    an_authenticator_admits_rejects_and_postpones();
    a_local_type_is_known_in_the_spelling_of_another_compiler();
    RUN(a_shared_object_shares_messages_and_no_state);
    RUN(any_struct_is_a_message_within_its_node);
    RUN(an_expected_error_fails_only_its_request);
    RUN(an_exception_restarts_and_a_refusal_does_not);
    RUN(co_await_gives_the_reply_or_throws);
    RUN(nothing_changes_an_actor_while_it_awaits);
    RUN(a_stop_in_each_suspended_state_frees_all);
    RUN(a_restart_frees_open_asks_and_a_resume_keeps_the_state);
    RUN(timers_and_subscriptions_end_with_their_variables);
    RUN(a_poison_comes_after_the_tells_of_its_port);
    RUN(a_foreign_message_is_refused_or_counted);
    RUN(a_servant_replies_raises_and_restarts);
    RUN(the_instance_of_a_one_way_call_lives_while_it_awaits);
    RUN(a_thread_reads_the_stream_of_a_c_servant);
    RUN(messages_cross_to_a_c_actor_and_back);
}
