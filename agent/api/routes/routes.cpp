#include "agent/api/routes/routes.hpp"

#include <algorithm>
#include <iterator>

namespace drover::agent {

Routes all_routes() {
    Routes all;
    for (const auto rows_of_subject : route_subjects)
        std::ranges::copy(rows_of_subject(), std::back_inserter(all));
    return all;
}

std::optional<std::string> raw_id(const std::string& text) {
    const auto id = Uuid::from_text(text);
    if (!id) return std::nullopt;
    return id->raw();
}

std::string raw_id_or_nil(const std::string& text) {
    return Uuid::from_text(text).value_or(Uuid{}).raw();
}

void answer_without_body(Exchange& exchange, const schema::Response& response) {
    exchange.answer_empty(&response);
}

}  // namespace drover::agent
