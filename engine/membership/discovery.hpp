// Decides when an agent looks up its servers' addresses, and when it renews what it holds
// elsewhere, such as its registration in Consul.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "engine/base/report.hpp"
#include "engine/base/result.hpp"
#include "engine/base/time.hpp"

namespace drover::membership {

class Discovery {
public:
    struct Source {
        std::string name;              // for the log
        Duration interval{};           // the shortest pause between two calls
        std::uint32_t attempts_max{};  // lookups in a row that may find nothing; 0: no limit
        bool is_renewal{};             // it is repeated for as long as the agent runs
        bool is_quiet{};               // it is a default, so a failure is no warning
        bool is_fallback{};            // it is asked only after some time without servers
        bool is_once{};                // a renewal that ends with its first success
    };
    // The host completes it with ended(). A source has one call at a time.
    struct Call {
        std::size_t source{};
    };
    struct UseServers {
        std::vector<std::string> addresses;
    };
    struct GiveUp {
        std::string reason;
    };
    using Effects = std::vector<std::variant<Call, UseServers, GiveUp, Report>>;

    static constexpr Duration poll_interval = std::chrono::milliseconds{250};
    static constexpr Duration fallback_delay = std::chrono::seconds{5};
    static constexpr std::size_t addresses_max = 256;

    explicit Discovery(const std::vector<Source>& sources);

    // Each lookup is repeated until it has found addresses, and again while `has_servers` is false.
    void poll(Instant now, bool has_servers, Effects& effects);
    void ended(Instant now, std::size_t source, Result<std::vector<std::string>> found,
               Effects& effects);

private:
    struct Progress {
        Source source;
        std::optional<Instant> due_at{Instant::min()};  // none during a call
        std::uint32_t attempts{};                       // since it was last not needed
        std::vector<std::string> found{};
        std::string last_error{};
    };
    [[nodiscard]] bool is_hopeless() const;

    std::vector<Progress> all_;
    bool has_had_servers_{};
    std::optional<Instant> alone_since_;
};

}  // namespace drover::membership
