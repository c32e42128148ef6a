#include "engine/consul_vault/token.hpp"

#include <algorithm>

namespace drover::consul_vault {

Duration Token::life_left(WallTime wall) const {
    if (ttl == Duration{}) return Duration::max();
    return (ends - wall) / 2 > ttl ? Duration{} : ends - wall;
}

Duration Token::margin() const {
    return std::max<Duration>(ttl / 10, std::min<Duration>(ttl / 3, std::chrono::seconds{2}));
}

Json Token::json() const {
    return Json::Object{{"IsOfVault", product == Product::vault},
                        {"Cluster", cluster},
                        {"Namespace", space},
                        {"Secret", secret},
                        {"TTL", std::int64_t{ttl.count()}},
                        {"Ends", ends.value()},
                        {"Renewable", is_renewable}};
}

std::optional<Token> Token::of(const Json& record) {
    if (record.object() == nullptr) return std::nullopt;
    constexpr Duration ttl_max = std::chrono::hours{24 * 365 * 10};
    return Token{truth_in(record, "IsOfVault") ? Product::vault : Product::consul,
                 text_in(record, "Cluster"),
                 text_in(record, "Namespace"),
                 text_in(record, "Secret"),
                 std::clamp(Duration{number_in(record, "TTL")}, Duration{}, ttl_max),
                 WallTime{number_in(record, "Ends")},
                 truth_in(record, "Renewable")};
}

}  // namespace drover::consul_vault
