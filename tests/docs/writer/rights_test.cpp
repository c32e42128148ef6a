// Compares docs/reference/rights.md with the rights that the requests declare. Each row of the page
// names its requests in an HTML comment.
#include <gtest/gtest.h>

#include <map>

#include "engine/base/strings.hpp"
#include "engine/policy/vocabulary.hpp"
#include "engine/schema/needs.pb.h"
#include "engine/schema/objects/declarations.hpp"
#include "tests/docs/writer/source_text.hpp"

namespace drover::manual {
namespace {

using schema::Needs;

constexpr std::string_view rights_page = "docs/reference/rights.md";

// Returns the last cell of each request's row.
std::map<std::string, std::string> documented_rights() {
    std::map<std::string, std::string> rights;
    for (const std::string& row : split<std::string>(source_text(rights_page), '\n')) {
        const std::size_t comment = row.find("<!--");
        if (!row.starts_with('|') || comment == std::string::npos) continue;
        const std::size_t cell = row.rfind('|', comment), names = row.find(' ', comment);
        for (const std::string& name :
             split<std::string>(row.substr(names, row.find("-->") - names), ' ', EmptyParts::skip))
            EXPECT_TRUE(rights.emplace(name, row.substr(cell, comment - cell)).second) << name;
    }
    return rights;
}

// Returns what the row must say. A rule that depends on the request's content has no fixed words.
std::string words_for(const Needs& needs) {
    if (needs.has_by_content()) return {};
    if (needs.has_caller()) {
        if (needs.caller() == Needs::ANYONE) return "no token";
        return needs.caller() == Needs::ANY_TOKEN ? "any valid token" : "a management token";
    }
    const auto* const rule = Needs::descriptor()->FindFieldByNumber(needs.rule_case());
    const std::string word = "`" + Needs::GetReflection()->GetString(needs, rule) + "`";
    return needs.has_read() || needs.has_write() ? word + " `" + rule->name() + "`" : word;
}

TEST(RightsPage, every_request_of_a_user_has_a_row_with_its_declared_right) {
    auto rights = documented_rights();
    for (const auto& fields : {schema::write_fields(), schema::query_fields()}) {
        for (const auto* const field : fields) {
            const Needs& needs = field->options().GetExtension(schema::needs);
            if (needs.caller() == Needs::SERVER || needs.caller() == Needs::OWN_NODE) continue;
            const auto row = rights.extract(field->name());
            EXPECT_TRUE(row && row.mapped().contains(words_for(needs)))
                << rights_page << " needs a row that says \"" << words_for(needs)
                << "\" and has <!-- " << field->name() << " -->";
        }
    }
    for (const auto& [name, right] : rights) ADD_FAILURE() << "there is no request " << name;
}

// The generated table lacks a capability that no shorthand grants and that implies no other.
TEST(RightsPage, names_every_namespace_capability_and_every_scope) {
    const std::string page = source_text(rights_page);
    const auto expect_named = [&](const auto& word) {
        EXPECT_TRUE(page.contains("`" + std::string{word.text} + "`")) << word.text;
    };
    for (const auto& word : acl::namespace_capabilities) expect_named(word);
    for (const auto& word : acl::scope_words) expect_named(word);
}

}  // namespace
}  // namespace drover::manual
