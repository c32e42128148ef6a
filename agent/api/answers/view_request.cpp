#include "agent/api/answers/view_request.hpp"

#include <algorithm>

#include "engine/views/kinds.hpp"

namespace drover::agent {

Result<std::shared_ptr<schema::Request>> view_request(
    const Exchange& exchange, std::string_view view, io::HttpFields parameters,
    std::initializer_list<std::string_view> handled) {
    auto request = exchange.envelope();
    if (const auto* name = io::find_parameter(parameters, "namespace");
        name != nullptr && !name->empty())
        request->set_namespace_(*name);
    if (const auto* name = io::find_parameter(parameters, "region");
        name != nullptr && !name->empty() && *name != exchange.text("region"))
        request->set_region(*name);
    std::erase_if(parameters, [&](const auto& one) {
        return one.first == "namespace" || one.first == "region" ||
               std::ranges::count(handled, one.first) != 0;
    });
    auto query = views::parse_query(view, parameters);
    if (!query) return tl::unexpected{query.error()};
    *request->mutable_query()->mutable_view() = std::move(*query);
    return request;
}

}  // namespace drover::agent
