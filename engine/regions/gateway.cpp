#include "engine/regions/gateway.hpp"

#include <tuple>

#include "engine/base/match.hpp"
#include "engine/regions/coordinator.hpp"
#include "engine/regions/replicator.hpp"
#include "engine/regions/router.hpp"
#include "engine/regions/status.hpp"

namespace drover::regions {
namespace {

// The parts check their timers this often.
constexpr Duration gateway_tick = std::chrono::milliseconds{250};

}  // namespace

class Gateway::Parts {
public:
    Parts(Config config, Instant now, std::uint64_t seed)
        : context_{std::move(config)},
          forwarder_{context_, now},
          router_{context_, forwarder_, authority_, Prng{seed}},
          next_tick_{now} {}

    void step(Instant now, WallTime wall, const state::StateView& view, bool leads,
              std::span<const Input> inputs, std::vector<Effect>& effects) {
        const Seen seen{leads, view.feature_level(), view.table_index(state::Table::region),
                        view.table_index(state::Table::servers)};
        const bool is_due = next_tick_ && now >= *next_tick_;
        if (std::exchange(seen_, seen) == seen && inputs.empty() && !is_due) return;
        context_.now = now;
        context_.wall = wall;
        context_.leads = leads;
        context_.view = &view;
        context_.effects = &effects;
        for (const Input& input : inputs) {
            std::visit(Match{[&](const CallEnded& one) { forwarder_.on(one); },
                             [&](const MembersChanged& one) { on(one); },
                             [&](const auto& one) { router_.on(one); }},
                       input);
        }
        authority_.step();
        replicator_.step();
        coordinator_.step();
        router_.step();
        remove_departed_servers();
        forwarder_.dispatch();
        publish_status();
        if (!context_.is_federated() && !forwarder_.has_waiting_calls()) {
            next_tick_.reset();
        } else if (is_due || !next_tick_) {
            next_tick_ = now + gateway_tick;
        }
    }

    [[nodiscard]] std::optional<Instant> next_deadline() const { return next_tick_; }

    [[nodiscard]] BrokenInvariant broken_invariant() const {
        if (forwarder_.has_waiting_calls() && !next_tick_) return "a call waits without a timer";
        return first_broken(forwarder_, router_, replicator_);
    }

private:
    // The parts of the server's state whose change the gateway acts on at once.
    using Seen = std::tuple<bool, std::uint32_t, std::uint64_t, std::uint64_t>;

    void on(const MembersChanged& changed) {
        context_.directory = Directory{changed.servers};
        forwarder_.end_lost_calls();
        std::set<Uuid> foreign;
        std::map<Uuid, bool> departed;
        for (const membership::RemoteServer& server : changed.servers) {
            const membership::Card& card = server.card;
            if (card.region == context_.config.region && server.has_left && !server.is_reachable)
                departed[card.id] = departed_[card.id];
            if (!server.is_alive || !context_.directory.at(card.region).is_foreign(server))
                continue;
            foreign.insert(card.id);
            if (!foreign_.contains(card.id))
                context_.report(Severity::warning, foreign_server_text(card));
        }
        foreign_ = std::move(foreign);
        departed_ = std::move(departed);
    }

    // Completes a force-leave that was given in another region.
    void remove_departed_servers() {
        if (!context_.leads || departed_.empty()) return;
        for (const auto& server : context_.view->servers()) {
            const auto found = departed_.find(state::to_uuid(server->id()));
            if (found == departed_.end() || server->departure() == schema::LEFT ||
                std::exchange(found->second, true))
                continue;
            schema::Request request;
            request.mutable_remove_peer()->set_name(server->name());
            request.mutable_remove_peer()->set_departure(schema::LEFT);
            forwarder_.send_as_server(
                std::move(request), [this, name = server->name()](const ResponsePtr& response) {
                    if (!response->has_failure()) return;
                    context_.report(Severity::warning, "the force-leave of " + name + " failed: " +
                                                           response->failure().message());
                });
        }
    }

    void publish_status() {
        schema::ServerStatus status = server_status(context_);
        if (auto replication = replicator_.status())
            *status.mutable_replication() = std::move(*replication);
        std::string bytes = status.SerializeAsString();
        if (bytes == published_) return;
        published_ = std::move(bytes);
        context_.effects->emplace_back(
            StatusChanged{std::make_shared<const schema::ServerStatus>(std::move(status))});
    }

    Context context_;
    Forwarder forwarder_;
    AuthorityKeeper authority_{context_, forwarder_};
    Replicator replicator_{context_, forwarder_};
    Coordinator coordinator_{context_, forwarder_};
    Router router_;
    Seen seen_;
    std::optional<Instant> next_tick_;
    std::string published_;
    std::set<Uuid> foreign_;         // servers that were warned of
    std::map<Uuid, bool> departed_;  // of this region; true once the removal was requested
};

Gateway::Gateway(Config config, Instant now, std::uint64_t seed)
    : parts_{std::make_unique<Parts>(std::move(config), now, seed)} {}
Gateway::Gateway(Gateway&&) noexcept = default;
Gateway& Gateway::operator=(Gateway&&) noexcept = default;
Gateway::~Gateway() = default;

void Gateway::step(Instant now, WallTime wall, const state::StateView& view, bool leads,
                   std::span<const Input> inputs, std::vector<Effect>& effects) {
    parts_->step(now, wall, view, leads, inputs, effects);
}

std::optional<Instant> Gateway::next_deadline() const { return parts_->next_deadline(); }

BrokenInvariant Gateway::broken_invariant() const { return parts_->broken_invariant(); }

}  // namespace drover::regions
