#include "engine/acl/selector.hpp"

#include "engine/base/quoted.hpp"

namespace drover::acl {
namespace {

using SelectorNode = state::Filter::Expression;

constexpr std::size_t selector_bytes_max = 4096;

// Rejects a comparison that can never be true, because its negation would match every user.
Result<void> check_claim_use(const SelectorNode& node) {
    using enum SelectorNode::Kind;
    const auto wrong = [](std::string why) { return fail(Errc::invalid_argument, std::move(why)); };
    const std::vector<std::string>& path = node.selector;
    if (path[0] != "value" && path[0] != "list")
        return wrong(drover::quoted(path[0]) + " is not a claim; write value.NAME or list.NAME");
    const std::size_t parts_of_a_string = path[0] == "value" ? 2 : 3;
    const std::string name = drover::quoted(path.size() > 1 ? path[0] + '.' + path[1] : path[0]);
    if (path.size() > parts_of_a_string)
        return wrong(name +
                     " has no members; reach nested claims with a JSON pointer in the "
                     "auth method's mappings");
    const bool is_string = path.size() == parts_of_a_string;
    if (!is_string && (node.kind == equals || node.kind == matches))
        return wrong(name + " is not a single value; use in, contains, is empty, any or all");
    if (is_string && (node.kind == some || node.kind == every))
        return wrong("any and all need a list, and " + name + " is a single value");
    return {};
}

// `elements` holds the loop variables bound by enclosing `any` and `all` expressions.
Result<void> collect_claims(const SelectorNode& node, std::set<std::string> elements,
                            std::set<std::string>& claims) {
    const std::vector<std::string>& path = node.selector;
    if (!path.empty() && !elements.contains(path[0])) {
        if (auto good = check_claim_use(node); !good) return good;
        if (path.size() > 1) claims.insert(path[0] + '.' + path[1]);
    }
    if (!node.key_name.empty()) elements.insert(node.key_name);
    if (!node.value_name.empty()) elements.insert(node.value_name);
    for (const state::ExpressionPtr& part : node.parts) {
        if (auto good = collect_claims(*part, elements, claims); !good) return good;
    }
    return {};
}

}  // namespace

Result<Selector> Selector::parse(std::string_view text) {
    Selector selector;
    if (text.empty()) return selector;
    if (text.size() > selector_bytes_max)
        return fail(Errc::invalid_argument, "it is longer than 4096 bytes; split the rule");
    state::QueryBudget budget;
    auto root = state::read_filter(text, budget);
    if (!root) return tl::unexpected{root.error()};
    if (auto good = collect_claims(**root, {}, selector.claims_); !good)
        return tl::unexpected{good.error()};
    selector.root_ = std::move(*root);
    return selector;
}

Result<bool> Selector::matches(const schema::JsonValue& mapped) const {
    if (root_ == nullptr) return true;
    return state::holds_for_json(*root_, mapped);
}

}  // namespace drover::acl
