// Clients who get a token, use it on any server, and go on using it after it was revoked. A token
// must work from the moment when its making is acknowledged until somebody asks to revoke it, and
// never once that is acknowledged: also on a server that lags, and for a read that was waiting.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/base/prng.hpp"
#include "sim/cluster/observer.hpp"
#include "sim/cluster/requests.hpp"
#include "sim/scenario/scenario.hpp"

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
        bool is_being_revoked{};
        std::optional<std::uint64_t> revoked_at{};  // the index, once that is acknowledged
    };
    struct Holder {
        Duration interval{};
        Prng prng;
        std::optional<std::size_t> token{};  // in tokens_
        std::uint64_t jobs_index{};          // that it was told last
    };
    // What was known when a token was sent.
    struct Use {
        std::size_t holder{}, token{};
        std::uint32_t server{};
        bool is_write{}, is_stale{};
        bool was_revoked{};
        std::optional<std::uint64_t> lives{};  // of all servers together; none: one checks nothing
    };

    void act_later(World& world, std::size_t holder);
    void act(World& world, std::size_t holder);
    void put_policy(World& world, std::size_t holder);
    void make_token(World& world, std::size_t holder);
    void revoke(World& world, std::size_t holder);
    void use(World& world, std::size_t holder);
    void judge(World& world, const Use& use, const schema::Response& response);
    void manage(World& world, std::size_t holder, schema::AclChange change, OnAnswer on_answer);

    std::vector<Holder> holders_;
    std::vector<Token> tokens_;
    bool has_policy_{};
};

}  // namespace drover::sim
