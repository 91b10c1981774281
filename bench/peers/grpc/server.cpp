// SPDX-FileCopyrightText: The Troupe authors
// SPDX-License-Identifier: Apache-2.0

// The server. Calls with an answer are served by completion queues, one a processor; streams, whose calls have none, by
// the synchronous API.

#include <memory>
#include <string>
#include <thread>
#include <vector>

#include <grpcpp/grpcpp.h>

#include "load.grpc.pb.h"
#include "peer.h"

namespace
{

using Streams = load::Counter::Service;
using Service = load::Counter::WithAsyncMethod_Ping2<load::Counter::WithAsyncMethod_Take2<Streams>>;

constexpr int calls_ready = 512; // Calls kept ready for each method and queue: as many as may come at once.

template <class Request> grpc::Status count_all(grpc::ServerReader<Request> *reader, load::Tally *tally)
{
    Request request;
    uint64_t count = 0;
    while (reader->Read(&request)) {
        count++;
    }
    tally->set_count(count);
    tally->set_at_ns(bench_clock_now());
    return grpc::Status::OK;
}

class Counter final : public Service
{
    grpc::Status Ping1(grpc::ServerContext * /*context*/, grpc::ServerReader<load::Nothing> *reader,
                       load::Tally *tally) override
    {
        return count_all(reader, tally);
    }
    grpc::Status Take1(grpc::ServerContext * /*context*/, grpc::ServerReader<load::Batch> *reader,
                       load::Tally *tally) override
    {
        return count_all(reader, tally);
    }
};

// A call that waits to be made, or to have its answer sent.
class Call
{
  public:
    virtual ~Call() = default;
    virtual void go_on() = 0;
};

// Answers with what it was given, and then is there for the next one.
template <class Message> class Echo final : public Call
{
  public:
    using Ask = void (Service::*)(grpc::ServerContext *, Message *, grpc::ServerAsyncResponseWriter<Message> *,
                                  grpc::CompletionQueue *, grpc::ServerCompletionQueue *, void *);

    Echo(Counter *service, grpc::ServerCompletionQueue *queue, Ask ask) : service_(service), queue_(queue), ask_(ask)
    {
        begin();
    }

    void go_on() override
    {
        if (is_answered_) {
            begin();
            return;
        }
        is_answered_ = true;
        state_->writer.Finish(state_->message, grpc::Status::OK, this);
    }

  private:
    struct State { // gRPC wants a new context for each call.
        grpc::ServerContext context;
        Message message;
        grpc::ServerAsyncResponseWriter<Message> writer{&context};
    };

    void begin()
    {
        is_answered_ = false;
        state_ = std::make_unique<State>();
        (service_->*ask_)(&state_->context, &state_->message, &state_->writer, queue_, queue_, this);
    }

    Counter *service_;
    grpc::ServerCompletionQueue *queue_;
    Ask ask_;
    bool is_answered_ = false;
    std::unique_ptr<State> state_;
};

void serve_queue(Counter *service, grpc::ServerCompletionQueue *queue)
{
    std::vector<std::unique_ptr<Call>> calls;
    void *tag = nullptr;
    bool is_good = false;
    for (int i = 0; i < calls_ready; i++) {
        calls.push_back(std::make_unique<Echo<load::Nothing>>(service, queue, &Service::RequestPing2));
        calls.push_back(std::make_unique<Echo<load::Batch>>(service, queue, &Service::RequestTake2));
    }
    while (queue->Next(&tag, &is_good)) {
        if (is_good) {
            static_cast<Call *>(tag)->go_on();
        }
    }
}

} // namespace

int bench_grpc_serve(int fd)
{
    bench_peer_order_t order;
    bench_peer_answer_t answer = {};
    Counter service;
    grpc::ServerBuilder builder;
    int port = 0;
    std::vector<std::unique_ptr<grpc::ServerCompletionQueue>> queues;
    std::vector<std::thread> threads;
    builder.AddListeningPort("127.0.0.1:0", grpc::InsecureServerCredentials(), &port);
    builder.RegisterService(&service);
    for (unsigned i = 0; i < std::thread::hardware_concurrency(); i++) {
        queues.push_back(builder.AddCompletionQueue());
    }
    const std::unique_ptr<grpc::Server> server = builder.BuildAndStart();
    if (server == nullptr || !bench_worker_receive(fd, BENCH_PEER_SERVE, &order, sizeof(order))) {
        return 1;
    }
    for (const auto &queue : queues) {
        threads.emplace_back(serve_queue, &service, queue.get());
    }
    answer.port = static_cast<uint64_t>(port);
    bool ok = bench_worker_send(fd, BENCH_PEER_SERVE, &answer, sizeof(answer));
    (void)bench_worker_receive(fd, BENCH_PEER_SERVE, &order,
                               sizeof(order)); // Until the orders end.
    server->Shutdown();
    for (const auto &queue : queues) {
        queue->Shutdown();
    }
    for (std::thread &thread : threads) {
        thread.join();
    }
    return ok ? 0 : 1;
}
