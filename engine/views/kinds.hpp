// The functions that compute the views. ViewQuery in request.proto declares their names, their
// parameters and the rights that they need.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "engine/views/context.hpp"

namespace drover::views {

// Parses a view's name and parameters. A parameter that the view does not have is an error.
[[nodiscard]] Result<schema::ViewQuery> parse_query(
    std::string_view name, const std::vector<std::pair<std::string, std::string>>& parameters);

[[nodiscard]] Result<Json> compute(Context& context);

Result<Json> overview(Context& context);
Result<Json> rights(Context& context);
Result<Json> job_view(Context& context);
Result<Json> job_window(Context& context);
Result<Json> allocation_view(Context& context);
Result<Json> allocation_window(Context& context);
Result<Json> node_view(Context& context);
Result<Json> node_window(Context& context);
Result<Json> node_map(Context& context);
Result<Json> deployment_window(Context& context);
Result<Json> evaluation_window(Context& context);
Result<Json> service_window(Context& context);
Result<Json> variable_window(Context& context);
[[nodiscard]] Result<Json> host_volume_window(Context& context);
[[nodiscard]] Result<Json> csi_volume_window(Context& context);
[[nodiscard]] Result<Json> csi_plugin_window(Context& context);
Result<Json> namespace_window(Context& context);
Result<Json> node_pool_window(Context& context);
Result<Json> quota_window(Context& context);
Result<Json> move_window(Context& context);
Result<Json> wait_window(Context& context);
Result<Json> token_window(Context& context);
Result<Json> policy_window(Context& context);
Result<Json> role_window(Context& context);
Result<Json> auth_method_window(Context& context);
// Lists the stored rows of a kind by the `columns` that the view declares.
[[nodiscard]] Result<Json> declared_window(Context& context);

}  // namespace drover::views
