// The RPC front end of a server: every request passes it before reaching the engine. It strips the
// fields that only a server may set, and does the cryptography that the pure engine cannot do.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "engine/control/keys/key_rotator.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/request_ptr.hpp"
#include "io/runtime/engine_thread.hpp"

namespace drover::agent {

class FrontEnd {
public:
    // Every OnResponse here is called exactly once, on any thread. That may be the engine's thread,
    // so the callback must not block.
    struct Engine {
        std::function<RequestHandle(server::RequestPtr, OnResponse, io::Wake)> ask;
        std::function<void(RequestHandle)> abandon;
        // Sends a request to the host of the server with this Raft id, which may be this one.
        std::function<void(std::uint64_t, server::RequestPtr, OnResponse)> ask_server{};
        // Passes this server's own request to the region gateway.
        std::function<void(server::RequestPtr, OnResponse)> ask_gateway{};
    };
    using Reply = std::function<void(Result<std::string>)>;
    // Handles a Request.host_call, and must not block. The request is not authorised yet: a handler
    // that needs a permission must ask the engine with the request's credentials.
    using CallHandler = std::function<void(const server::RequestPtr&, Reply)>;

    // `config` must outlive this object.
    FrontEnd(const Config& config, Engine engine);
    ~FrontEnd();
    FrontEnd(const FrontEnd&) = delete;
    FrontEnd& operator=(const FrontEnd&) = delete;

    // Call this while the engine still runs.
    void stop();
    // `then` is called once, on another thread, unless stop() comes first.
    void do_key_work(control::KeyWork work, std::function<void(Result<void>)> then);

    // Submits an untrusted request, from the HTTP API, a node or any other peer on the RPC port.
    RequestHandle ask(server::RequestPtr request, OnResponse on_response,
                      io::Wake wake = io::Wake::now);
    // Submits an internal request with all permissions. Variables in the response stay encrypted.
    RequestHandle ask_as_server(schema::Request request, OnResponse on_response);
    // The same for a write that may belong to the authoritative region.
    void write_as_server(schema::Request request, OnResponse on_response);
    // Replies to a host call with the result of `answer`, if its caller has operator:read.
    void answer_operator(const schema::Request& call, schema::Consistency consistency, Reply reply,
                         std::function<std::string()> answer);
    void abandon(RequestHandle handle);

    // Registers the handler of a host call; an empty handler unregisters it. Thread-safe.
    void on_call(const std::string& name, CallHandler handler);

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
