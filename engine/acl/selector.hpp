// The selector of a binding rule: a filter expression over the claims that an auth method maps, as
// in `"ops" in list.groups and value.site == "berlin"`.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "engine/base/result.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/state/query/filter_reader.hpp"

namespace drover::acl {

class Selector {
public:
    // An empty selector matches every user.
    [[nodiscard]] static Result<Selector> parse(std::string_view text);

    // `mapped` is the result of map_claims(). A missing claim counts as empty. Fails if the
    // selector exceeds the evaluation budget for filters.
    [[nodiscard]] Result<bool> matches(const schema::JsonValue& mapped) const;
    // The claims that the selector references, such as "value.site" and "list.groups".
    [[nodiscard]] const std::set<std::string>& claims() const { return claims_; }

private:
    state::ExpressionPtr root_;
    std::set<std::string> claims_;
};

}  // namespace drover::acl
