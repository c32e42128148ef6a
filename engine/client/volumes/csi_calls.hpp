// Builds the calls to CSI plugins, and reads their responses.
#pragma once

#include <optional>
#include <string>

#include "engine/client/boundary.hpp"
#include "engine/client/csi_paths.hpp"
#include "engine/client/turn.hpp"
#include "engine/client/volumes/csi_redaction.hpp"
#include "engine/schema/objects/csi_rules.hpp"

namespace drover::client {

// What the CSI parts of the agent share during one step.
struct CsiStep {
    Turn& turn;
    std::uint64_t& last_call;
    std::optional<Instant> deadline{};

    // If `when` lies ahead, this asks for a step at that time.
    [[nodiscard]] bool is_due(Instant when);
};

// A running plugin task.
struct CsiEndpoint {
    TaskKey task{};
    std::string socket{};
    std::string directory{};       // of its mounts, on the host
    std::string seen_directory{};  // the same, as the plugin sees it
    schema::CsiInfo info{};
};

// Has at most one call in flight, and backs off after a failure.
class CsiCaller {
public:
    [[nodiscard]] bool is_busy() const { return call_ != 0; }
    [[nodiscard]] bool is_ready(CsiStep& step) const { return !is_busy() && step.is_due(next_at_); }
    [[nodiscard]] bool awaits(const CsiCallEnded& ended) const { return call_ == ended.call; }
    [[nodiscard]] std::uint32_t failures() const { return failures_; }
    [[nodiscard]] const std::string& error() const { return error_; }

    void send(CallCsiPlugin call, const CsiEndpoint& endpoint, CsiStep& step,
              CsiRedaction redaction = {});
    void succeed(Instant next_at = {});
    void fail(const GrpcStatus& status, Turn& turn, Duration delay_max = std::chrono::seconds{15});

private:
    std::uint64_t call_{};
    std::string method_, error_;
    CsiRedaction redaction_;
    std::uint32_t failures_{};  // in a row
    Instant next_at_{};
};

// Returns the call's status, or an error if its response is malformed or too large.
[[nodiscard]] GrpcStatus parse_response(const CsiCallEnded& ended,
                                        google::protobuf::Message& response,
                                        std::size_t bytes_max = std::size_t{32} << 10);

// ---- the controller service

[[nodiscard]] CallCsiPlugin controller_call(const schema::CsiRequest& request);
[[nodiscard]] GrpcStatus read_result(const schema::CsiRequest& request, const CsiCallEnded& ended,
                                     schema::CsiResult& result);
// These two attach or detach, as the attachment's state says.
[[nodiscard]] CallCsiPlugin controller_call(const schema::CsiVolume& volume,
                                            const schema::CsiAttachment& attachment,
                                            const CsiEndpoint& plugin);
[[nodiscard]] GrpcStatus read_result(const schema::CsiAttachment& attachment,
                                     const CsiCallEnded& ended, schema::CsiResult& result);

// ---- the node service

struct CsiMountSpec {
    const CsiEndpoint& plugin;
    const schema::CsiVolume& volume;
    const schema::CsiAttachment& attachment;
    const schema::CsiClaim& claim;
    const CsiPaths& paths;
};
[[nodiscard]] CallCsiPlugin stage_call(const CsiMountSpec& spec);
[[nodiscard]] CallCsiPlugin publish_call(const CsiMountSpec& spec);
[[nodiscard]] CallCsiPlugin expand_call(const CsiMountSpec& spec);
// Unpublishes the volume for the allocation. Without an allocation it unstages the volume.
[[nodiscard]] CallCsiPlugin unmount_call(const CsiEndpoint& plugin, const CsiPaths& paths,
                                         const Uuid& volume, const std::string& external_id,
                                         const std::optional<Uuid>& allocation);

[[nodiscard]] inline Uuid id_or_nil(const std::string& raw) {
    return Uuid::from_raw(raw).value_or(Uuid{});
}

}  // namespace drover::client
