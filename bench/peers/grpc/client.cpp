// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The client. One call after the other is made by the synchronous API, a window of them by a completion queue of each
// thread; calls without an answer are a stream.

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <grpcpp/grpcpp.h>

#include "load.grpc.pb.h"
#include "peer.h"

namespace
{

using Stub = load::Counter::Stub;

// The methods for calls with a message and without one.
struct Pings {
    using Message = load::Nothing;
    static constexpr auto call =
        static_cast<grpc::Status (Stub::*)(grpc::ClientContext *, const Message &, Message *)>(&Stub::Ping2);
    static constexpr auto begin = &Stub::AsyncPing2;
    static constexpr auto stream = &Stub::Ping1;
};
struct Takes {
    using Message = load::Batch;
    static constexpr auto call =
        static_cast<grpc::Status (Stub::*)(grpc::ClientContext *, const Message &, Message *)>(&Stub::Take2);
    static constexpr auto begin = &Stub::AsyncTake2;
    static constexpr auto stream = &Stub::Take1;
};

// One thread's share of a run.
struct Share {
    std::unique_ptr<Stub> stub;
    uint64_t calls = 0;
    uint64_t lost = 0;
    uint64_t sent_ns = 0; // Both are moments.
    uint64_t end_ns = 0;
};

void fill(load::Nothing * /*message*/, uint32_t /*entries*/)
{
}

void fill(load::Batch *batch, uint32_t entries)
{
    for (uint32_t i = 0; i < entries; i++) {
        load::Entry *entry = batch->add_entries();
        entry->set_id(UINT64_C(7000000000000) + i);
        entry->set_at_ms(1750000000000);
        entry->set_amount(-12990000000);
        entry->set_is_open(true);
        entry->set_owner("Ann of the hill, third house.");
    }
}

template <class Methods> void call_in_turn(Share *share, const typename Methods::Message &request)
{
    typename Methods::Message reply;
    for (uint64_t i = 0; i < share->calls; i++) {
        grpc::ClientContext context;
        share->lost += ((*share->stub).*Methods::call)(&context, request, &reply).ok() ? 0 : 1;
    }
}

template <class Message> struct Pending { // gRPC wants a new context for each call.
    grpc::ClientContext context;
    grpc::Status status;
    Message reply;
    std::unique_ptr<grpc::ClientAsyncResponseReader<Message>> reader;
};

template <class Methods> void call_in_window(Share *share, const typename Methods::Message &request, uint32_t window)
{
    using Call = Pending<typename Methods::Message>;
    grpc::CompletionQueue queue;
    uint64_t begun = 0;
    const auto begin = [&] {
        auto call = std::make_unique<Call>();
        call->reader = ((*share->stub).*Methods::begin)(&call->context, request, &queue);
        call->reader->Finish(&call->reply, &call->status, call.get());
        (void)call.release(); // The queue gives it back.
        begun++;
    };
    while (begun < window && begun < share->calls) {
        begin();
    }
    for (uint64_t ended = 0; ended < share->calls; ended++) {
        void *tag = nullptr;
        bool is_good = false;
        (void)queue.Next(&tag, &is_good);
        const std::unique_ptr<Call> call(static_cast<Call *>(tag));
        share->lost += is_good && call->status.ok() ? 0 : 1;
        if (begun < share->calls) {
            begin();
        }
    }
}

template <class Methods> void send_all(Share *share, const typename Methods::Message &request)
{
    grpc::ClientContext context;
    load::Tally tally;
    const auto writer = ((*share->stub).*Methods::stream)(&context, &tally);
    const grpc::WriteOptions gathered = grpc::WriteOptions().set_buffer_hint();
    for (uint64_t i = 0; i < share->calls && writer->Write(request, gathered); i++) {
    }
    writer->WritesDone();
    share->sent_ns = bench_clock_now();
    share->lost = writer->Finish().ok() ? share->calls - tally.count() : share->calls;
    share->end_ns = tally.at_ns();
}

template <class Methods> void run_share(Share *share, const bench_peer_order_t *order)
{
    typename Methods::Message request;
    fill(&request, order->entries);
    if (order->is_oneway != 0) {
        send_all<Methods>(share, request);
        return;
    }
    if (order->window == 1) {
        call_in_turn<Methods>(share, request);
    } else {
        call_in_window<Methods>(share, request, order->window);
    }
    share->sent_ns = share->end_ns = bench_clock_now();
}

// Each thread has a connection of its own, which is the faster.
std::unique_ptr<Stub> connect(uint64_t port)
{
    grpc::ChannelArguments arguments;
    arguments.SetInt(GRPC_ARG_USE_LOCAL_SUBCHANNEL_POOL, 1);
    return load::Counter::NewStub(
        grpc::CreateCustomChannel("127.0.0.1:" + std::to_string(port), grpc::InsecureChannelCredentials(), arguments));
}

bench_peer_answer_t run(std::vector<Share> *shares, const bench_peer_order_t *order)
{
    bench_peer_answer_t answer = {};
    std::vector<std::thread> threads;
    while (shares->size() < order->threads) {
        shares->push_back(Share{connect(order->port)});
    }
    const uint64_t start = bench_clock_now();
    for (uint32_t i = 0; i < order->threads; i++) {
        Share *share = &(*shares)[i];
        share->calls = order->calls / order->threads + (i < order->calls % order->threads ? 1 : 0);
        share->lost = 0;
        threads.emplace_back(order->entries > 0 ? run_share<Takes> : run_share<Pings>, share, order);
    }
    for (uint32_t i = 0; i < order->threads; i++) {
        const Share &share = (*shares)[i];
        threads[i].join();
        answer.lost += share.lost;
        answer.elapsed_ns = std::max(answer.elapsed_ns, share.end_ns - start);
        answer.sent_ns = std::max(answer.sent_ns, share.sent_ns - start);
    }
    return answer;
}

} // namespace

int bench_grpc_call(int fd)
{
    std::vector<Share> shares;
    bench_peer_order_t order;
    while (bench_worker_receive(fd, BENCH_PEER_CALL, &order, sizeof(order))) {
        const bench_peer_answer_t answer = run(&shares, &order);
        if (!bench_worker_send(fd, BENCH_PEER_CALL, &answer, sizeof(answer))) {
            return 1;
        }
    }
    return 0;
}
