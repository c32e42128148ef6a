// The audit log entries of one request: one line when it arrives and one when it completes. Only an
// allowlist of fields is logged, so bodies and token headers never appear.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "agent/api/http/audit_log.hpp"
#include "engine/base/uuid.hpp"
#include "io/http/http.hpp"

namespace drover::agent {

// Thread-safe.
class AuditRecord {
public:
    // Returns null if filters exclude both lines. `token` is redacted from the lines.
    [[nodiscard]] static std::unique_ptr<AuditRecord> of(std::shared_ptr<AuditLog> log,
                                                         const Uuid& id,
                                                         const io::HttpRequest& request,
                                                         const std::string& token);
    // Completes the record if the request never got a response.
    ~AuditRecord();
    AuditRecord(const AuditRecord&) = delete;
    AuditRecord& operator=(const AuditRecord&) = delete;

    // Returns false if the request must be rejected. No line is logged for it then.
    [[nodiscard]] bool begin();
    // Writes the first line, once. The call is delayed until the body is parsed, because the body
    // may name the namespace.
    void note_arrival();
    // `caller` is the value of Response.caller.
    void note_caller(const std::string& caller);
    // An empty name is ignored.
    void note_namespace(const std::string& name, const std::string& token);
    // Records a job id that is in the body and not in the path.
    void note_job(const std::string& id);
    // Writes the last line. Only the first call has an effect. Status 0 means that no response was
    // sent.
    void complete(unsigned status, std::string_view error = {});

private:
    AuditRecord() = default;
    [[nodiscard]] std::string line_start(AuditStage stage) const;

    std::shared_ptr<AuditLog> log_;
    std::string fixed_members_;  // of the object "request", as JSON
    std::mutex mutex_;           // guards what follows
    bool wants_first_{};
    bool wants_last_{};
    std::string caller_, namespace_, job_;
};

}  // namespace drover::agent
