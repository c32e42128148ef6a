// The parts of /v1/acl. The servers' engine decides who may use them.
#pragma once

#include <string>

#include "agent/api/routes/routes.hpp"

namespace drover::agent {

void route_acl_bootstrap(const ExchangePtr& exchange);                // …/bootstrap
void route_acl_tokens(const ExchangePtr& exchange);                   // …/tokens
void route_acl_token(const ExchangePtr& exchange, const Rest& rest);  // …/token…

// For a write whose answer has no body.
void change_acl_quietly(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request);

// The stubs of one response's policies, roles or tokens.
template <class Rows, class Shape>
[[nodiscard]] schema::JsonValue::Array acl_stubs(const Rows& rows, Shape shape) {
    schema::JsonValue::Array stubs;
    for (const auto& row : rows) stubs.push_back(shape(row));
    return stubs;
}

}  // namespace drover::agent
