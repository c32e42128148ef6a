// Reads a request's body, but only after the caller is authorised to send it. See exchange.hpp.
#include <utility>

#include "agent/api/http/body_rules.hpp"
#include "agent/api/http/exchange.hpp"
#include "engine/schema/objects/failure.hpp"

namespace drover::agent {

void Exchange::receive_body(BodyRule rule, std::function<void(const ExchangePtr&)> then) {
    const auto unread = gate_.responder_.unread_body();
    if (!unread) return then(shared_from_this());
    const auto read = [bytes_max = rule.bytes_max, then = std::move(then)](Exchange& one) {
        one.gate_.responder_.read_body(
            bytes_max, [self = one.shared_from_this(), then](unsigned status, std::string text) {
                if (status != 200) return self->fail(status, text);
                self->body_bytes_ = text.size();
                self->request_.body = std::move(text);
                then(self);
            });
    };
    // A small body with a token is already in transit. Any valid token may send it, because the
    // body may name another namespace, and the route then names the missing permission.
    const bool is_small = unread->bytes && *unread->bytes <= open_body_bytes_max;
    const bool is_in_transit = is_small && !unread->awaits_continue && !token_.empty();
    if (!checks_access() || rule.is_open || (is_in_transit && rule.is_global)) return read(*this);
    if (is_in_transit) rule.one_of.clear();

    const auto check = [this, &rule](schema::Consistency consistency) {
        auto request = access_check("known");
        request->set_consistency(consistency);
        if (text("namespace").empty()) request->set_namespace_("*");  // the body may name any
        for (const std::string_view need : rule.one_of)
            request->mutable_query()->mutable_check_access()->add_one_of(std::string{need});
        return request;
    };
    // If the check fails for another reason than permissions, a small body is still read. The route
    // then handles the error, and some routes work without a leader.
    const Then decide = [read, is_small](Exchange& one, const schema::Response& response) {
        if (!response.has_failure() ||
            (is_small && !has_failed_with(response, Errc::permission_denied)))
            return read(one);
        one.fail(response);
    };
    // A stale read needs no leader but may miss a new token, so a denial is confirmed by a
    // consistent read.
    send_request(check(schema::STALE), [decide, again = check(schema::DEFAULT)](
                                           Exchange& one, const schema::Response& response) {
        if (!has_failed_with(response, Errc::permission_denied)) return decide(one, response);
        one.send_request(again, decide);
    });
}

Result<schema::JsonValue> Exchange::parsed_body() {
    const std::string text = std::exchange(request_.body, {});
    return schema::parse_json(
        text, {.memory_bytes = json_memory_max(text.size()), .rejects_invalid_text = true});
}

std::optional<schema::JsonValue> Exchange::body() {
    if (request_.body.empty()) {
        fail(400, "Request body is empty");
        return std::nullopt;
    }
    auto json = parsed_body();
    if (!json) {
        fail(400, json.error().message);
        return std::nullopt;
    }
    return std::move(*json);
}

}  // namespace drover::agent
