// Stands between a server's engine and everybody who asks it. It removes what only a server may
// say, and does the cryptography that the engine may not do.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "agent/config/config.hpp"
#include "agent/rpc/ask_server.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"
#include "io/runtime/engine_thread.hpp"

namespace drover::agent {

class Reception {
public:
    // Every OnResponse here is called exactly once, on any thread. That may be the engine's thread,
    // so the callback must not block.
    struct Engine {
        std::function<Asked(server::RequestPtr, OnResponse, io::Wake)> ask;
        std::function<void(Asked)> abandon;
        std::function<bool()> leads;
        // Sends a request to the host of the server with this Raft id, which may be this one.
        std::function<void(std::uint64_t, server::RequestPtr, OnResponse)> ask_server{};
    };
    // Carries out Request.host_call, and must not block. Nobody has authorised the request: the
    // handler asks the engine with the request's authentication where it needs a right.
    using CallHandler =
        std::function<void(const server::RequestPtr&, std::function<void(Result<std::string>)>)>;

    // `config` outlives it.
    Reception(const Config& config, Engine engine);
    ~Reception();
    Reception(const Reception&) = delete;
    Reception& operator=(const Reception&) = delete;

    // The engine runs from the first until the second.
    void start();
    void stop();

    // For anybody: the HTTP API, node agents, whoever reaches the RPC port.
    Asked ask(server::RequestPtr request, OnResponse on_response, io::Wake wake = io::Wake::now);
    // For this host's own work, which may do everything. Variables stay sealed.
    Asked ask_as_server(schema::Request request, OnResponse on_response);
    // For a handler's question with the authentication of its call, which was received already.
    Asked ask_on_behalf(const schema::Request& call, schema::Request question,
                        OnResponse on_response);
    void abandon(Asked asked);

    // Any thread. An empty handler takes the name away.
    void on_call(const std::string& name, CallHandler handler);

private:
    struct Impl;
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
