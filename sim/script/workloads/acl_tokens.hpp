// Clients that create an ACL token, use it on random servers, and keep using it after it is
// revoked. A token must work from the acknowledgement of its creation until its revocation is
// requested, and must fail once the revocation is acknowledged. This also applies on a lagging
// server and to a blocking query in progress.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::schema {
class AclChange;
}

namespace drover::sim {

class World;

class TokenHolders final : public Part {
public:
    TokenHolders(const Scenario& scenario, const Prng& root);

    void start(World& world) override;

private:
    struct Token {
        std::string accessor, secret;
        std::uint64_t policy_index{};  // when the token was requested; a later restore voids it
        bool is_being_revoked{};
        std::optional<std::uint64_t> revoked_at{};  // the index of the acknowledged revocation
    };
    struct Holder {
        Duration interval{};
        Prng prng;
        std::optional<std::size_t> token{};  // a position in tokens_
        std::uint64_t jobs_index{};          // the index of the last job list received
    };
    // The facts at the moment when a request with a token was sent.
    struct Use {
        std::size_t holder{}, token{};
        std::uint32_t server{};
        bool is_write{}, is_stale{};
        bool was_revoked{};
        std::optional<std::uint64_t> incarnations{};  // see total_incarnations()
    };

    void act_later(World& world, std::size_t holder);
    void act(World& world, std::size_t holder);
    void put_policy(World& world, std::size_t holder);
    void make_token(World& world, std::size_t holder);
    void revoke(World& world, std::size_t holder);
    void use(World& world, std::size_t holder);
    void check_response(World& world, const Use& use, const schema::Response& response);
    void manage(World& world, std::size_t holder, schema::AclChange change, OnAnswer on_answer);

    std::vector<Holder> holders_;
    std::vector<Token> tokens_;
    std::uint64_t policy_index_{};  // at which the policy was written
};

}  // namespace drover::sim
