// `-t` of the commands that show something: a template is filled in with the answer's JSON.
#pragma once

#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"

namespace drover::agent::cli {

[[nodiscard]] Result<std::string> render_template(std::string_view text,
                                                  const schema::JsonValue& data);

}  // namespace drover::agent::cli
