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
    // An empty text selects everybody.
    [[nodiscard]] static Result<Selector> parse(std::string_view text);

    // `mapped` is what map_claims() gives. A claim that is missing counts as empty. It fails where
    // the selector exceeds the budget of a filter.
    [[nodiscard]] Result<bool> matches(const schema::JsonValue& mapped) const;
    // The claims that it names, as "value.site" and "list.groups".
    [[nodiscard]] const std::set<std::string>& claims() const { return claims_; }

private:
    state::ExpressionPtr root_;
    std::set<std::string> claims_;
};

}  // namespace drover::acl
