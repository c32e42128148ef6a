// Asks the servers whether the caller of a stream may have what it wants, and goes on asking for as
// long as a following log or a command lasts.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "agent/rpc/ask_server.hpp"
#include "agent/streams/exec_stream.hpp"
#include "agent/streams/file_stream.hpp"
#include "agent/streams/node_request.hpp"
#include "io/runtime/poller.hpp"

namespace drover::agent {

// The rights that a stream rests on.
struct Grant {
    Credential who;
    Uuid allocation;                 // zero where the stream is about an agent
    std::vector<std::string> needs;  // none: the stream is short, and is not watched
};
[[nodiscard]] Grant grant_for(const FileRequest& request, Credential who);
[[nodiscard]] Grant grant_for(const CommandWish& wish, Credential who);
[[nodiscard]] Grant grant_for(const Inspection& inspection);

// Any thread may use it. Without access control it allows everything at once.
class AccessChecks {
public:
    struct Servers {
        std::function<Asked(server::RequestPtr, OnResponse)> ask;
        std::function<void(Asked)> abandon;
    };
    AccessChecks(Rounds& rounds, Servers servers, bool is_enabled);
    ~AccessChecks();
    AccessChecks(const AccessChecks&) = delete;
    AccessChecks& operator=(const AccessChecks&) = delete;

    // It counts for streams that begin from now on.
    void set_enabled(bool is_enabled) { is_enabled_ = is_enabled; }
    // After it the servers are asked nothing, and nothing is allowed, also without access control.
    void close();

    // `then` is called once, on any thread. `runs_here` says that the node is this agent's.
    using OnVerdict = std::function<void(Result<Grant>)>;
    void check(const NodeRequest& request, bool runs_here, OnVerdict then);

    // `on_lost` is called on any thread, once for each right that is lost. It may still be called
    // a moment after the last copy of the result has gone.
    using Watch = std::shared_ptr<void>;
    [[nodiscard]] Watch watch(const Grant& grant, const std::function<void(const Error&)>& on_lost);

    // These begin a reading or a command that ends with the refusal when a right is lost.
    using BeginReading = std::function<std::unique_ptr<Reading>(FileReceiver)>;
    [[nodiscard]] std::unique_ptr<Reading> read(const Grant& grant, FileReceiver receiver,
                                                const BeginReading& begin);
    using BeginCommand = std::function<std::unique_ptr<RunningCommand>(CommandReceiver)>;
    [[nodiscard]] std::unique_ptr<RunningCommand> run(const Grant& grant, CommandReceiver receiver,
                                                      const BeginCommand& begin);

private:
    struct Impl;
    std::atomic<bool> is_enabled_;
    const std::shared_ptr<Impl> impl_;
    std::unique_ptr<Rounds::Turn> turn_;
};

}  // namespace drover::agent
