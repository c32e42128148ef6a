// Answers with a list of any length. The servers make it in parts and answer other questions in
// between. A short list is sent whole, a long one part by part, as fast as its reader takes them.
#pragma once

#include <functional>
#include <memory>

#include "agent/api/http/exchange.hpp"

namespace drover::agent {

// The items that one response adds to the list.
using ListItems = std::function<schema::JsonValue::Array(const schema::Response& response)>;

void answer_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                 ListItems items);

}  // namespace drover::agent
