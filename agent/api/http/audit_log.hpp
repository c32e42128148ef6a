// The audit log. Requests add their lines to a bounded buffer, and a thread of its own writes them,
// so that no request waits for the disk.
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

// Any thread may use it.
class AuditLog {
public:
    // Gets what the operator should know. It is called on any thread.
    using Warn = std::function<void(const std::string&)>;

    // Fails where a setting is wrong, or where an enforced log cannot be opened.
    [[nodiscard]] static Result<std::shared_ptr<AuditLog>> open(const AuditBlock& settings,
                                                                const std::string& data_dir,
                                                                Warn warn);
    // Writes what is left.
    ~AuditLog();
    AuditLog(const AuditLog&) = delete;
    AuditLog& operator=(const AuditLog&) = delete;

    // False where a filter leaves such a line out.
    [[nodiscard]] bool wants(AuditStage stage, std::string_view operation,
                             std::string_view endpoint) const;
    // False while an enforced log cannot be written.
    [[nodiscard]] bool admits_requests() const;
    // `line` ends with a newline. Lines for which there is no room are counted in a later line.
    void add(std::string_view line);

private:
    struct Impl;
    explicit AuditLog(std::unique_ptr<Impl> impl);
    std::unique_ptr<Impl> impl_;
};

}  // namespace drover::agent
