#include "agent/server/membership/join.hpp"

#include <filesystem>
#include <utility>

#include "agent/log/log.hpp"
#include "agent/log/rate_limited.hpp"
#include "agent/server/membership/gossip_rotation.hpp"
#include "engine/base/match.hpp"
#include "engine/membership/wire.hpp"
#include "io/disk/durable_file.hpp"
#include "io/runtime/clock.hpp"
#include "io/runtime/engine_thread.hpp"
#include "io/transport/transport.hpp"

namespace drover::agent {
namespace {

constexpr std::size_t promise_size_max = 1 << 20;
// Far more than the cards of all servers need; strangers can reach this port.
constexpr std::size_t join_message_bytes_max = std::size_t{4} << 20;
constexpr Duration keyring_patience = std::chrono::seconds{5};
constexpr std::string_view join_purpose = "join";

// This text also starts each forwarded request, which tells it from a keyring request.
constexpr std::string_view forward_purpose = "forwarded request";
constexpr std::string_view stream_purpose = "forwarded stream";

// The start of a sealed request holds its nonce, so a response cannot be replayed for another one.
std::string response_purpose(std::string_view sealed_request) {
    constexpr std::size_t nonce_bytes_max = 32;
    return "response " + std::string{sealed_request.substr(0, nonce_bytes_max)};
}

std::string sealed_by(const GossipKeyring* keyring, std::string_view plain,
                      std::string_view purpose) {
    return keyring != nullptr ? keyring->seal(plain, purpose) : std::string{plain};
}

std::optional<std::string> unsealed_by(const GossipKeyring* keyring, std::string_view sealed,
                                       std::string_view purpose) {
    return keyring != nullptr ? keyring->unseal(sealed, purpose) : std::string{sealed};
}

struct ForceLeave {
    std::string name;
    bool prunes{};
};
using JoinInput = std::variant<membership::Input, ForceLeave, membership::StatusPtr>;

// The handshake takes one input at a time; the engine thread hands over batches.
struct Handshaking {
    membership::Membership membership;
    membership::Federation federation;

    void step(Instant now, WallTime, std::vector<JoinInput> inputs,
              std::vector<membership::Effect>& effects) {
        if (inputs.empty()) inputs.emplace_back(membership::TimePassed{});
        for (const JoinInput& one : inputs) {
            if (const auto* input = std::get_if<membership::Input>(&one)) {
                membership.step(now, *input, effects);
                federation.step(now, *input, membership.known(), effects);
            } else if (const auto* leave = std::get_if<ForceLeave>(&one)) {
                federation.force_leave(now, leave->name, leave->prunes);
            } else {
                federation.set_status(now, std::get<membership::StatusPtr>(one));
            }
        }
    }
    [[nodiscard]] std::optional<Instant> next_deadline() const {
        const auto own = membership.next_deadline();
        const auto other = federation.next_deadline();
        return own && (!other || *own < *other) ? own : other;
    }
};

Result<membership::SavedPromise> load_promise(const std::string& file) {
    const auto bytes = io::read_file(file, 0, promise_size_max);
    if (bytes) return membership::decode_saved(*bytes);
    if (bytes.error().code == Errc::not_found) return membership::SavedPromise{};
    return tl::unexpected{bytes.error()};
}

}  // namespace

struct Join::Impl {
    using Engine = io::EngineThread<Handshaking, JoinInput, membership::Effect>;

    void carry_out(membership::Effect& effect) {
        std::visit(
            Match{
                [&](membership::SendMessage& one) {
                    std::string bytes = membership::encode(one.message);
                    if (keyring) bytes = keyring->seal(bytes, join_purpose);
                    transport->send(io::Address{one.address}, io::Lane::general, std::move(bytes));
                },
                [&](membership::SavePromise& one) { save(one.saved); },
                [&](membership::FormCluster& one) { handlers.on_decided(std::move(one.servers)); },
                [&](membership::AwaitCluster&) { handlers.on_decided({}); },
                [&](membership::AdmitServer& one) {
                    handlers.on_newcomer(std::move(one.newcomer));
                },
                [&](membership::ServerHeardOf& one) {
                    if (handlers.on_card) handlers.on_card(std::move(one.card));
                },
                [&](membership::Report& one) {
                    log(level_of(one.severity), "server.join", one.text);
                }},
            effect);
    }

    // A promise that is not durable is never confirmed, and so never given.
    void save(const membership::SavedPromise& saved) {
        const auto written = io::write_file_durably(promise_file, membership::encode(saved));
        if (written) {
            engine->deliver(membership::PromiseSaved{});
        } else {
            log(LogLevel::error, "server.join", written.error().message);
        }
    }

    [[nodiscard]] bool is_of_region(const io::Peer& peer) const {
        return !handlers.is_of_region || handlers.is_of_region(peer);
    }

    [[nodiscard]] bool is_of_its_region(const io::Peer& peer) const {
        return !handlers.is_of_its_region || handlers.is_of_its_region(peer);
    }

    void serve(const io::Peer& from, const std::string& bytes, const io::Responder& responder) {
        if (!is_of_its_region(from)) return;
        if (!bytes.starts_with(forward_purpose)) {
            auto answer = keyring ? answer_keyring_request(*keyring, bytes) : std::nullopt;
            if (answer) return responder.respond(std::move(*answer));
            return responder.refuse("this port takes no requests but those of federated servers");
        }
        const auto sealed = std::string_view{bytes}.substr(forward_purpose.size());
        const auto plain = unsealed_by(keyring.get(), sealed, forward_purpose);
        if (!plain)
            return refusals.warn("a request was dropped: no gossip key of this server decrypts it");
        if (!handlers.on_forwarded) return;
        responder.on_abandoned(handlers.on_forwarded(
            *plain, [responder, keys = keyring,
                     purpose = response_purpose(sealed)](const std::string& response) {
                responder.respond(sealed_by(keys.get(), response, purpose));
            }));
    }

    void serve(const io::Peer& from, const std::string& opening, io::Stream stream) const {
        const auto plain = unsealed_by(keyring.get(), opening, stream_purpose);
        if (plain && handlers.on_stream && is_of_its_region(from))
            handlers.on_stream(*plain, std::move(stream));
    }

    void publish(const membership::Federation& federation, OtherRegions& file) {
        if (std::exchange(published, federation.version()) == federation.version()) return;
        if (handlers.on_members) handlers.on_members(federation.servers());
        file.update(federation.servers());
    }

    void receive(const io::Peer& from, const std::string& bytes) {
        if (bytes.size() > join_message_bytes_max)
            return refusals.warn("a message was dropped: it is larger than 4 MiB");
        const auto plain = unsealed_by(keyring.get(), bytes, join_purpose);
        if (!plain)
            return refusals.warn("a message was dropped: no gossip key of this server decrypts it");
        auto message = membership::decode(*plain);
        if (!message) return refusals.warn(message.error().message);
        const auto* const hello = std::get_if<membership::Hello>(&*message);
        if (!is_of_region(from) && (hello == nullptr || hello->from.region == region)) {
            return refusals.warn(
                "a message was dropped: it claims to come from this region, but its sender's "
                "certificate is for another region");
        }
        if (!is_of_its_region(from) || (hello != nullptr && hello->from.region != from.region)) {
            return refusals.warn(
                "a message was dropped: its sender's certificate is not for the region that it "
                "names");
        }
        if (hello != nullptr && handlers.on_greeting) handlers.on_greeting(hello->from);
        (void)engine->offer(membership::MessageReceived{std::move(*message)}, bytes.size());
    }

    void peer_event(const io::PeerEvent& event) {
        if (const auto* up = std::get_if<io::PeerConnected>(&event)) {
            if (up->dialled) engine->deliver(membership::AddressAnswered{up->address});
        } else if (const auto* failed = std::get_if<io::DialFailed>(&event)) {
            engine->deliver(membership::AddressFailed{failed->address.text, failed->reason});
        } else if (const auto* rejected = std::get_if<io::ConnectionRejected>(&event)) {
            refusals.rejected(rejected->remote, rejected->reason);
        }
    }

    std::string promise_file, region;
    std::uint64_t published{};  // a version of the Federation
    JoinHandlers handlers;
    std::shared_ptr<GossipKeyring> keyring;
    RateLimitedLog refusals{"server.join"};
    std::unique_ptr<Engine> engine;
    std::unique_ptr<io::Transport> transport;
};

Result<std::unique_ptr<Join>> Join::start(
    io::TransportOptions options, std::shared_ptr<GossipKeyring> keyring, membership::Config config,
    const std::string& promise_file, std::shared_ptr<OtherRegions> regions, JoinHandlers handlers) {
    auto saved = load_promise(promise_file);
    if (!saved) return tl::unexpected{saved.error()};
    const auto seed = io::entropy_seed();
    if (!seed) return tl::unexpected{seed.error()};
    auto impl = std::make_unique<Impl>();
    impl->promise_file = promise_file;
    impl->handlers = std::move(handlers);
    impl->keyring = keyring;
    config.self.told_at_ns = io::wall_now().value();
    const membership::Card& self = config.self;
    options.self = {io::Lane::general, "",           self.region, self.id.text(),
                    self.join_address, self.release, 1,           1};
    impl->region = self.region;
    membership::Federation federation{self, regions->servers(), io::now()};
    impl->publish(federation, *regions);
    impl->engine = std::make_unique<Impl::Engine>(
        Handshaking{
            membership::Membership{std::move(config), std::move(*saved), io::now(), Prng{*seed}},
            std::move(federation)},
        [raw = impl.get(), regions = std::move(regions)](Handshaking& state,
                                                         std::vector<membership::Effect>& effects) {
            raw->publish(state.federation, *regions);
            for (auto& effect : effects) raw->carry_out(effect);
        });
    io::TransportHandlers transport_handlers;
    transport_handlers.on_message = [raw = impl.get()](const io::Peer& from, io::Lane,
                                                       const std::string& bytes) {
        raw->receive(from, bytes);
    };
    transport_handlers.on_request = [raw = impl.get()](const io::Peer& from,
                                                       const std::string& bytes,
                                                       const io::Responder& responder) {
        raw->serve(from, bytes, responder);
    };
    transport_handlers.on_stream = [raw = impl.get()](const io::Peer& from,
                                                      const std::string& opening,
                                                      io::Stream stream) {
        raw->serve(from, opening, std::move(stream));
    };
    transport_handlers.on_peer = [raw = impl.get()](const io::PeerEvent& event) {
        raw->peer_event(event);
    };
    auto transport = io::Transport::start(std::move(options), std::move(transport_handlers));
    if (!transport) return tl::unexpected{transport.error()};
    impl->transport = std::move(*transport);
    impl->engine->start();
    return std::unique_ptr<Join>{new Join{std::move(impl)}};
}

Join::Join(std::unique_ptr<Impl> impl) : impl_{std::move(impl)} {}

Join::~Join() {
    impl_->engine->stop();  // it sends; what arrives after this finds a queue that takes nothing
    impl_->transport.reset();
}

void Join::greet(std::vector<std::string> addresses) {
    impl_->engine->deliver(membership::JoinRequested{std::move(addresses)});
}

void Join::ask(const std::string& address, std::string bytes, io::RequestCallback callback) {
    impl_->transport->request(io::Address{address}, std::move(bytes), keyring_patience,
                              std::move(callback));
}

// An address with an ID gets a connection of its own, so a large response delays no Hello.
io::RequestId Join::forward(const membership::Card& to, const std::string& bytes, Duration timeout,
                            io::RequestCallback callback) {
    const std::string sealed = sealed_by(impl_->keyring.get(), bytes, forward_purpose);
    return impl_->transport->request(
        io::Address{to.join_address, to.id.text()}, std::string{forward_purpose} + sealed, timeout,
        [keys = impl_->keyring, purpose = response_purpose(sealed),
         callback = std::move(callback)](io::RequestOutcome outcome) {
            if (!outcome || !keys) return callback(std::move(outcome));
            if (auto plain = keys->unseal(*outcome, purpose)) return callback(std::move(*plain));
            callback(tl::unexpected{io::RequestFailure{
                io::Delivery::unknown, "no gossip key of this server decrypts its response"}});
        });
}

StreamRoute Join::route_stream(const membership::Card& to, const std::string& opening) const {
    return {impl_->transport.get(), io::Address{to.join_address, to.id.text()},
            sealed_by(impl_->keyring.get(), opening, stream_purpose)};
}

void Join::cancel(io::RequestId request) { impl_->transport->cancel(request); }

void Join::set_status(membership::StatusPtr status) { impl_->engine->deliver(std::move(status)); }

void Join::force_leave(std::string name, bool prunes) {
    impl_->engine->deliver(ForceLeave{std::move(name), prunes});
}

void Join::became_member() { impl_->engine->deliver(membership::BecameMember{}); }
void Join::lost_membership() { impl_->engine->deliver(membership::LostMembership{}); }

void Join::moved(membership::Card self) {
    self.told_at_ns = io::wall_now().value();
    impl_->transport->moved(self.join_address);
    impl_->engine->deliver(membership::SelfChanged{std::move(self)});
}

}  // namespace drover::agent
