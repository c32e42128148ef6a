// The routes below /v1/acl. The servers' engine authorises them.
#pragma once

#include <string>

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void route_acl_bootstrap(const ExchangePtr& exchange);                // …/bootstrap
void route_acl_tokens(const ExchangePtr& exchange);                   // …/tokens
void route_acl_token(const ExchangePtr& exchange, const Rest& rest);  // …/token…

// Sends an ACL write whose HTTP response has no body.
void change_acl_quietly(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);

// Converts the policies, roles or tokens of one response to list stubs.
template <class Rows, class Shape>
[[nodiscard]] schema::JsonValue::Array acl_stubs(const Rows& rows, Shape shape) {
    schema::JsonValue::Array stubs;
    for (const auto& row : rows) stubs.push_back(shape(row));
    return stubs;
}

}  // namespace drover::agent
