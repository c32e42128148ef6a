// Responds with a list of any length. The servers build it in chunks and serve other requests in
// between. A short list is sent whole; a long list is streamed as fast as the client reads it.
#pragma once

#include <functional>
#include <memory>

#include "agent/api/answers/row_texts.hpp"
#include "agent/api/http/exchange.hpp"
#include "engine/schema/json/json_printer.hpp"

namespace drover::agent {

// Returns the items that one server response adds to the list.
using ListItems = std::function<schema::JsonValue::Array(const schema::Response& response)>;

void answer_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                 ListItems items);

// The same for items that go straight to text, with commas between them.
using PrintItems = std::function<void(const schema::Response& response, schema::JsonPrinter& out)>;
void answer_printed_list(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                         PrintItems print);

// The same for a list whose query understands known rows.
void answer_list_by_row(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                        RowPrinter printer);

// Responds with one object whose query understands known rows. All that read the same version of it
// share its text, which is also compressed only once.
void answer_cached_object(const ExchangePtr& exchange, std::shared_ptr<schema::Request> request,
                          std::string (*print)(const schema::Response& response));

}  // namespace drover::agent
