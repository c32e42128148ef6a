// Authorizes streams. It asks the servers whether the caller's token permits the request, and
// repeats the check for as long as a followed log or an exec session lasts.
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
#include "io/runtime/strand.hpp"

namespace drover::agent {

// The caller of a stream, and the capabilities that the caller must keep while the stream is open.
struct Grant {
    Credential credential;
    Uuid allocation;                 // zero if the stream is about an agent
    std::vector<std::string> needs;  // empty for short streams, which are not watched
};
[[nodiscard]] Grant grant_for(const FileRequest& request, Credential credential);
[[nodiscard]] Grant grant_for(const ExecRequest& operation, Credential credential);
[[nodiscard]] Grant grant_for(const DebugRequest& inspection);

// This class is thread-safe. With ACLs disabled, it allows every request.
class StreamAuthorizer {
public:
    struct Servers {
        std::function<RequestHandle(RequestPtr, OnResponse)> ask;
        std::function<void(RequestHandle)> abandon;
    };
    // The owner must stop `strand` before it destroys the authorizer. That ends all queries.
    StreamAuthorizer(io::Strand& strand, Servers servers, bool is_enabled);
    ~StreamAuthorizer();
    StreamAuthorizer(const StreamAuthorizer&) = delete;
    StreamAuthorizer& operator=(const StreamAuthorizer&) = delete;

    // The setting applies to streams that are opened after the call.
    void set_enabled(bool is_enabled) { is_enabled_ = is_enabled; }

    // `then` is called once, on the strand. `runs_here` is true if the target node is this agent.
    using OnDecision = std::function<void(Result<Grant>)>;
    void check(const NodeRequest& request, bool runs_here, OnDecision then);

    // Calls `on_lost`, on the strand, once for each capability that the caller loses. A call may
    // still arrive shortly after the last copy of the returned Watch is destroyed.
    using Watch = std::shared_ptr<void>;
    [[nodiscard]] Watch watch(const Grant& grant, const std::function<void(const Error&)>& on_lost);

    // read() and run() open a stream that ends with a permission error when the caller loses a
    // required capability.
    using OpenFileStream = std::function<std::unique_ptr<FileStream>(FileReceiver)>;
    [[nodiscard]] std::unique_ptr<FileStream> read(const Grant& grant, FileReceiver receiver,
                                                   const OpenFileStream& begin);
    using OpenExecStream = std::function<std::unique_ptr<ExecStream>(CommandReceiver)>;
    [[nodiscard]] std::unique_ptr<ExecStream> run(const Grant& grant, CommandReceiver receiver,
                                                  const OpenExecStream& begin);

private:
    struct Impl;
    std::atomic<bool> is_enabled_;
    const std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
