// Formats audit log lines. See audit_record.hpp. The lines are built as text, because a JSON tree
// for each line would be several times slower.
#include "agent/api/http/audit_record.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "engine/base/text.hpp"
#include "engine/schema/json/json_text.hpp"
#include "engine/schema/json_value.hpp"
#include "io/runtime/clock.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t audited_text_max = 512;
constexpr std::size_t typical_audit_line_bytes = 640;
constexpr std::size_t uuid_text_size = 36;
constexpr std::size_t short_id_size = 8;

// Only the parameters that identify a request's target are logged. Others, such as `command` and
// `filter`, may hold secrets.
constexpr std::array<std::string_view, 11> audited_parameters{
    "action", "address", "allocID", "id",   "node", "node_id",
    "path",   "prune",   "purge",   "task", "type"};

// Appends "name":"text", with a leading comma if needed.
void add_member(std::string& json, std::string_view name, std::string_view text) {
    if (!json.empty() && json.back() != '{') json += ',';
    json.append("\"").append(name).append("\":");
    text = cut_text(text, audited_text_max);
    const bool is_plain = std::ranges::all_of(
        text, [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; });
    if (is_plain) {
        json.append("\"").append(text).append("\"");
    } else {
        json += schema::print_json(std::string{text});
    }
}

std::string without_token(std::string text, const std::string& token) {
    if (token.size() < uuid_text_size) return text;
    for (auto at = text.find(token); at != std::string::npos; at = text.find(token, at + 1))
        text.replace(at, token.size(), "REDACTED");
    return text;
}

// Returns the path to log. The id in /v1/acl/token/ID is shortened, because users sometimes put the
// secret there instead of the accessor.
std::string shown_endpoint(const io::HttpRequest& request, const std::string& token) {
    constexpr std::string_view of_token = "/v1/acl/token/";
    if (request.path.starts_with(of_token) &&
        request.path.size() >= of_token.size() + uuid_text_size)
        return request.path.substr(0, of_token.size() + short_id_size);
    return without_token(request.path, token);
}

std::string members_of_request(const Uuid& id, const io::HttpRequest& request,
                               const std::string& token) {
    std::string json;
    json.reserve(typical_audit_line_bytes / 2);
    add_member(json, "id", id.text());
    add_member(json, "operation", request.method);
    add_member(json, "endpoint", shown_endpoint(request, token));
    json += R"(,"parameters":{)";
    for (const std::string_view name : audited_parameters) {
        if (const std::string* const value = io::find_parameter(request.query, name))
            add_member(json, name, without_token(*value, token));
    }
    json += R"(},"request_meta":{)";
    add_member(json, "remote_address", request.remote);
    if (const std::string* const agent = io::find_header(request.headers, "User-Agent"))
        add_member(json, "user_agent", without_token(*agent, token));
    json += '}';
    return json;
}

}  // namespace

std::unique_ptr<AuditRecord> AuditRecord::of(std::shared_ptr<AuditLog> log, const Uuid& id,
                                             const io::HttpRequest& request,
                                             const std::string& token) {
    const bool first = log->wants(AuditStage::received, request.method, request.path);
    const bool last = log->wants(AuditStage::complete, request.method, request.path);
    if (!first && !last) return nullptr;
    std::unique_ptr<AuditRecord> record{new AuditRecord};
    record->log_ = std::move(log);
    record->fixed_members_ = members_of_request(id, request, token);
    record->wants_first_ = first;
    record->wants_last_ = last;
    const std::string* const named = io::find_parameter(request.query, "namespace");
    record->namespace_ =
        named == nullptr || named->empty() ? "default" : without_token(*named, token);
    return record;
}

AuditRecord::~AuditRecord() { complete(0, "the connection ended before the answer"); }

bool AuditRecord::begin() {
    const std::lock_guard lock{mutex_};
    if (log_->admits_requests()) return true;
    wants_first_ = wants_last_ = false;
    return false;
}

void AuditRecord::note_arrival() {
    const std::lock_guard lock{mutex_};
    if (std::exchange(wants_first_, false)) log_->add(line_start(AuditStage::received) + "}}\n");
}

void AuditRecord::note_caller(const std::string& caller) {
    const std::lock_guard lock{mutex_};
    if (caller_.empty()) caller_ = caller;
}

void AuditRecord::note_namespace(const std::string& name, const std::string& token) {
    if (name.empty()) return;
    const std::lock_guard lock{mutex_};
    namespace_ = without_token(name.substr(0, audited_text_max + token.size()), token);
}

void AuditRecord::note_job(const std::string& id) {
    const std::lock_guard lock{mutex_};
    job_ = id;
}

void AuditRecord::complete(unsigned status, std::string_view error) {
    note_arrival();
    const std::lock_guard lock{mutex_};
    if (!std::exchange(wants_last_, false)) return;
    std::string line = line_start(AuditStage::complete);
    line.append(R"(,"response":{"status_code":)").append(std::to_string(status));
    if (!error.empty()) add_member(line, "error", error);
    line += "}}}\n";
    log_->add(line);
}

// Returns the start of a line. The caller must close the "payload" object and the line.
std::string AuditRecord::line_start(AuditStage stage) const {
    std::string line;
    line.reserve(typical_audit_line_bytes);
    line += '{';
    add_member(line, "created_at", schema::rfc3339_text(io::wall_now().value()));
    line += R"(,"event_type":"audit","payload":{"version":1)";
    add_member(line, "stage", stage_name(stage));
    if (stage == AuditStage::complete && !caller_.empty()) {
        line += R"(,"auth":{)";
        add_member(line, "caller", caller_);
        line += '}';
    }
    line.append(R"(,"request":{)").append(fixed_members_).append(R"(,"namespace":{)");
    add_member(line, "id", namespace_);
    line += '}';
    if (!job_.empty()) add_member(line, "job", job_);
    line += '}';
    return line;
}

}  // namespace drover::agent
