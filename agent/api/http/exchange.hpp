// One HTTP request being answered: its parameters read and checked, its question put to the
// servers, its answer turned into status, headers and JSON. Every route works on one of these.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "agent/api/http/backend.hpp"
#include "agent/api/http/body_rules.hpp"
#include "agent/api/http/gate.hpp"
#include "agent/api/http/list_cache.hpp"
#include "agent/api/http/open_streams.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"
#include "io/http/http.hpp"
#include "io/http/http_server.hpp"

namespace drover::agent {

class ViewSockets;

// From X-Nomad-Token, or else from Authorization with the scheme Bearer; empty where there is none.
[[nodiscard]] std::string token_of(const io::HttpRequest& request);
// Every spelling that clients written in Go send; a name alone means yes.
[[nodiscard]] std::optional<bool> parse_truth(std::string_view told);

class Exchange : public std::enable_shared_from_this<Exchange> {
public:
    using Then = std::function<void(Exchange&, const schema::Response&)>;

    Exchange(Backend& backend, std::shared_ptr<ListCache> list_cache,
             std::shared_ptr<OpenStreams> open_streams, std::shared_ptr<ViewSockets> view_sockets,
             io::HttpRequest request, io::HttpResponder responder);

    [[nodiscard]] const io::HttpRequest& request() const { return request_; }
    [[nodiscard]] const Gate& responder() const { return gate_; }
    [[nodiscard]] Backend& backend() const { return backend_; }
    [[nodiscard]] ListCache& list_cache() const { return *known_answers_; }
    [[nodiscard]] OpenStreams& open_streams() const { return *open_streams_; }
    [[nodiscard]] ViewSockets& view_sockets() const { return *view_sockets_; }

    // False where the audit log cannot take the request, which is then answered.
    [[nodiscard]] bool admit() const;
    // Reads the body if the caller may send it (body_rules.hpp), and then calls `then` on a thread
    // of the HTTP server. Otherwise it answers the request.
    void receive_body(BodyRule rule, std::function<void(const std::shared_ptr<Exchange>&)> then);
    // Writes the audit log's first line, unless a question or an answer has done so.
    void audit_arrival() const;

    // ---- the caller

    [[nodiscard]] bool checks_access() const { return backend_.checks_access(); }
    [[nodiscard]] const std::string& token() const { return token_; }
    // For the token in a web socket's first message. False where a header has named another one.
    [[nodiscard]] bool adopt_token(std::string_view text);

    // ---- parameters

    // The answer names each parameter that no route has read: it had no effect.
    [[nodiscard]] const std::string* parameter(std::string_view name) const;
    [[nodiscard]] std::string text(std::string_view name) const;  // empty where absent
    // Present and not "false" or "0"; anything that is no truth answers the request with 500.
    [[nodiscard]] std::optional<bool> truth(std::string_view name, bool absent = false);
    [[nodiscard]] std::optional<std::int64_t> integer(std::string_view name, std::int64_t absent);
    [[nodiscard]] bool is_get() const {
        return request_.method == "GET" || request_.method == "HEAD";
    }
    [[nodiscard]] bool is_write() const {
        return request_.method == "PUT" || request_.method == "POST";
    }
    [[nodiscard]] bool is_delete() const { return request_.method == "DELETE"; }
    [[nodiscard]] bool wants_pretty() const;
    // The body as JSON; answers the request where it is empty or malformed.
    [[nodiscard]] std::optional<schema::JsonValue> body();
    // The same for a route that has words of its own for the error.
    [[nodiscard]] Result<schema::JsonValue> parsed_body();
    // The size that the body had when it came.
    [[nodiscard]] std::size_t body_bytes() const { return body_bytes_; }
    // As it came, and nothing stays here: it may be large.
    [[nodiscard]] std::string take_body() { return std::move(request_.body); }

    // ---- answers; exactly one. With access control a success needs a question first (gate.hpp).

    // A 404 without a text says "resource not found".
    void fail(unsigned status, const std::string& text) const;
    void fail(const schema::Response& response) const;  // which has a failure
    // To another path of this agent; the method and the body are to stay.
    void redirect(const std::string& target) const { send(307, {}, {{"Location", target}}); }
    void invalid_method() const { fail(405, "Invalid method"); }
    // Headers that tell the state of the answer come from `response`, where there is one.
    void answer(const schema::JsonValue& json, const schema::Response* response = nullptr) const;
    // `json` is compact.
    void answer_printed(std::string json, const schema::Response& response) const;
    // Indents compact JSON if the request asks for that.
    [[nodiscard]] std::string as_wanted(std::string json) const;
    // Compresses the body where that is allowed.
    [[nodiscard]] CachedList prepared(std::string body, const schema::Response& response) const;
    void answer(const CachedListPtr& known, const schema::Response& response) const;
    // Begins an answer whose body follows in pieces.
    [[nodiscard]] io::HttpBody begin_answer(const schema::Response& response) const;
    // Bytes that are no JSON.
    void answer_file(const std::string& bytes, io::HttpFields headers,
                     const schema::Response& response) const;
    void answer_empty(const schema::Response* response = nullptr) const;
    // A successful response gets this Warning header. The text must not come from the request.
    void warn(std::string text) { warning_ = std::move(text); }

    // ---- questions

    // The region that the request is for. A route about this agent itself is always for its own.
    [[nodiscard]] std::string region() const;
    // The same, but empty for this agent's own region.
    [[nodiscard]] std::string other_region() const;
    // From now on "global" means the region of that name, and not this agent's own.
    void take_global_literally() { is_global_literal_ = true; }
    // An envelope with region, namespace, token and a fresh id.
    [[nodiscard]] std::shared_ptr<schema::Request> envelope() const;
    // Asks, answers failures by itself, and hands every other response to `then`, on any thread.
    void ask(std::shared_ptr<schema::Request> request, Then then);
    // As ask(), but `then` gets failures too, and the body stays.
    void consult(std::shared_ptr<schema::Request> request, Then then);
    // The same for a read: fills in index, wait, stale, prefix and paging first. False where a
    // parameter was malformed; the request is then answered already.
    void query(std::shared_ptr<schema::Request> request, Then then);
    // For what an agent does by itself: calls `then`, on any thread, if the servers allow the
    // caller what schema::AccessCheck calls `need`, and answers the request if not. Without access
    // control it calls `then` at once.
    void require(const std::string& need, std::function<void(Exchange&)> then);
    // For what helps to mend a cluster: without a leader the asked server judges by its own state.
    void require_even_without_leader(const std::string& need, std::function<void(Exchange&)> then);

    // ---- work that would hold up a thread of the HTTP server or of the servers' responses

    using Work = std::function<void(const std::shared_ptr<Exchange>&)>;
    enum class Effort : std::uint8_t { by_size, parsing };  // parsing: see Backend::offer_parsing
    // Runs `work` on a worker thread, unless the caller has left by then.
    void run_in_background(Effort effort, Work work);
    // The same once the servers allow `check`, which is made by access_check().
    void work_if_allowed(std::shared_ptr<schema::Request> check, Effort effort, Work work);
    // Whether the connection has closed since run_in_background() was called.
    [[nodiscard]] bool has_caller_left() const { return has_caller_left_; }

    [[nodiscard]] std::shared_ptr<schema::Request> access_check(
        const std::string& need, const std::string& allocation_id = {}) const;
    // It is answered by the allocation and its job, if the caller has `need` in their namespace.
    [[nodiscard]] std::shared_ptr<schema::Request> allocation_request(
        const Uuid& id, const std::string& need) const;

private:
    // As consult(), but no response opens the gate.
    void send_request(std::shared_ptr<schema::Request> request, Then then);
    void audit_request(const schema::Request& request) const;
    void audit_response(const schema::Response& response) const;
    // For an audited write that names its object by id alone: the read that shows the object's
    // namespace. Null for every other request.
    [[nodiscard]] std::shared_ptr<schema::Request> namespace_request(
        const schema::Request& write) const;
    [[nodiscard]] std::string index_text(const schema::Response& response) const;
    [[nodiscard]] bool fill_query(schema::Request& request);
    void send(unsigned status, std::string body, io::HttpFields headers) const;
    [[nodiscard]] io::HttpFields json_headers(const schema::Response* response,
                                              const std::string& next_token) const;
    void send_failure(unsigned status, const std::string& text, io::HttpFields headers) const;
    void warn_of_idle_parameters(io::HttpFields& headers) const;

    Backend& backend_;
    std::shared_ptr<ListCache> known_answers_;  // an exchange may outlive the API
    std::shared_ptr<OpenStreams> open_streams_;
    std::shared_ptr<ViewSockets> view_sockets_;
    io::HttpRequest request_;
    std::string token_;
    Gate gate_;
    mutable std::set<std::string, std::less<>> asked_for_;
    std::string warning_;
    std::size_t body_bytes_ = 0;
    bool is_global_literal_ = false;
    std::atomic<bool> has_caller_left_ = false;
};

using ExchangePtr = std::shared_ptr<Exchange>;

}  // namespace drover::agent
