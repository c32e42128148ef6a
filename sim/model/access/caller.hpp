// Who has sent a request, and which rights the stored tokens, roles and policies give that caller.
#pragma once

#include <set>
#include <string>

#include "engine/base/time.hpp"
#include "sim/model/access/policy.hpp"
#include "sim/model/access/store.hpp"

namespace drover::sim::model::access {

struct Caller {
    enum class Kind : std::uint8_t { rejected, anonymous, client, management, task, node, server };

    Kind kind{};
    std::string id{};                           // a token's accessor, or a node's ID
    std::string denial{"Permission denied"};    // the beginning of the message of a 403
    std::set<std::string> policies{}, roles{};  // only those that exist
    Rules rules{};

    [[nodiscard]] bool is_unlimited() const {
        return kind == Kind::management || kind == Kind::server;
    }
    [[nodiscard]] bool has_token() const {
        return kind == Kind::client || kind == Kind::management;
    }
    // The caller has a valid credential, or there is an anonymous policy.
    [[nodiscard]] bool is_known() const { return kind != Kind::anonymous || !policies.empty(); }

    [[nodiscard]] bool may(const RuleName& object, std::string_view capability) const;
    [[nodiscard]] bool may_in(const std::string& space, std::string_view capability) const;
    [[nodiscard]] bool may_somewhere(std::string_view capability) const;
    [[nodiscard]] bool may_anything_in(const std::string& space) const;
    // `block` has no label, and `level` is a value of its `policy`.
    [[nodiscard]] bool has_level(const std::string& block, const std::string& level) const;
    [[nodiscard]] bool may_read_services(const std::string& space) const;
};

[[nodiscard]] Caller identify(const schema::Authentication& credential, const Store& store,
                              WallTime now);

}  // namespace drover::sim::model::access
