// What the audit log says of one request: a line when it arrives and a line when it is answered.
// Only fields that are named here get into them, so no body and no header with a token does.
#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>

#include "agent/api/http/audit_log.hpp"
#include "engine/base/uuid.hpp"
#include "io/http/http.hpp"

namespace drover::agent {

// Any thread may use it.
class AuditRecord {
public:
    // Null where filters leave out both lines. `token` is kept out of the lines.
    [[nodiscard]] static std::unique_ptr<AuditRecord> of(std::shared_ptr<AuditLog> log,
                                                         const Uuid& id,
                                                         const io::HttpRequest& request,
                                                         const std::string& token);
    // Completes the record of a request that nobody has answered.
    ~AuditRecord();
    AuditRecord(const AuditRecord&) = delete;
    AuditRecord& operator=(const AuditRecord&) = delete;

    // False where the request must be refused; it then leaves no line.
    [[nodiscard]] bool begin();
    // Writes the first line, once. It waits for the body, which may name the namespace.
    void note_arrival();
    // As Response.caller names it.
    void note_caller(const std::string& caller);
    // An empty name changes nothing.
    void note_namespace(const std::string& name, const std::string& token);
    // For a job whose id is in the body.
    void note_job(const std::string& id);
    // The first call counts. Status 0 stands for no answer.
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
