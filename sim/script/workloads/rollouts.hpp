// What operators do about jobs and their deployments while a rollout is under way: each wish is
// asked of whoever runs until a server has decided it.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "engine/base/prng.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/scenario.hpp"
#include "sim/world/network/requests.hpp"
#include "sim/world/observer.hpp"

namespace drover::sim {

class World;

class Rollouts final : public Observer {
public:
    explicit Rollouts(const Prng& root) : prng_{root.stream("rollouts")} {}

    // The request goes to the namespace of `job`, which may be empty. `release_after` is the length
    // of a hold on the cluster.
    void wish(World& world, server::RequestPtr request, MarkName mark, const std::string& job,
              std::optional<Duration> release_after = {});

    // Whether a node is to take new work.
    void wish_eligibility(World& world, std::uint32_t node, bool eligible);

    // Every wish has been decided. What became of it is a mark: "deployment.promoted", or the
    // same with ".refused".
    [[nodiscard]] bool settled() const { return open_.empty(); }
    void note_refusal(MarkName mark, const std::string& error) { errors_[mark.text()] = error; }
    // Returns the latest error for each kind of request. Each line begins with a newline.
    [[nodiscard]] std::string refusals_text() const;

    // Repeats the release if a request for a hold that timed out takes effect after it.
    void poll(World& world) override;

private:
    struct Wish {
        server::RequestPtr request;  // but for its id: asked again, it is another request
        MarkName mark;
        std::string namespace_;  // of the job that it is about
        std::string scaled_job;  // whose count is another once it is acknowledged
        std::uint32_t count{};
        bool repeated{};
        std::optional<Duration> release_after{};  // of a hold, from the response
    };
    void begin(World& world, Wish wish);
    void release(World& world);
    void ask(World& world, std::uint64_t number);
    void answered(World& world, std::uint64_t number, const Answer& answer);

    Prng prng_;
    std::uint64_t wishes_ = 0;
    bool has_unanswered_hold_{}, is_released_{};
    std::map<std::string, std::uint64_t> scaled_at_;  // by job: the index of its latest count
    std::map<std::uint64_t, Wish> open_;
    std::map<std::string, std::string> errors_;  // by mark
};

}  // namespace drover::sim
