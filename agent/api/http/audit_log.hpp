// The audit log. Requests add their lines to a bounded buffer and a strand writes them,
// so no request waits for the disk.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "agent/config/security.hpp"
#include "engine/base/result.hpp"

namespace drover::agent {

enum class AuditStage : std::uint8_t { received, complete };

[[nodiscard]] std::string_view stage_name(AuditStage stage);

// Thread-safe.
class AuditLog {
public:
    // Receives warnings for the operator, on any thread.
    using Warn = std::function<void(const std::string&)>;

    // Fails if a setting is invalid, or if an enforced log cannot be opened.
    [[nodiscard]] static Result<std::shared_ptr<AuditLog>> open(const AuditBlock& settings,
                                                                const std::string& data_dir,
                                                                Warn warn);
    // Flushes the buffered lines.
    ~AuditLog();
    AuditLog(const AuditLog&) = delete;
    AuditLog& operator=(const AuditLog&) = delete;

    // Returns false if a filter excludes such a line.
    [[nodiscard]] bool wants(AuditStage stage, std::string_view operation,
                             std::string_view endpoint) const;
    // Returns false while an enforced log cannot be written or is too far behind.
    [[nodiscard]] bool admits_requests() const;
    // `line` must end with a newline. If the buffer is full the line is dropped, and a later line
    // reports the number of drops.
    void add(std::string_view line);

private:
    struct Impl;
    explicit AuditLog(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
