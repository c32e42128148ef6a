// Greeting, and being taken into a cluster that exists. See membership.hpp.
#include "engine/membership/membership.hpp"

#include <algorithm>
#include <utility>

#include "engine/base/match.hpp"

namespace drover::membership {
namespace {

// Members have found each other; what they still greet for is a server that has moved unheard.
constexpr int member_patience = 5;

bool same_addresses(const Card& a, const Card& b) {
    return a.join_address == b.join_address && a.peer_address == b.peer_address;
}

}  // namespace

std::uint64_t raft_id_of(const Uuid& id) {
    // Bytes of pure chance (uuid.hpp): the time of minting would make neighbours collide.
    std::uint64_t number = 0;
    for (std::size_t i = 6; i < 14; ++i) number = number << 8 | id.bytes[i];
    return number == 0 ? 1 : number;
}

Membership::Membership(Config config, SavedPromise saved, Instant now, Prng prng)
    : config_{std::move(config)},
      prng_{prng},
      now_{now},
      next_{now},
      known_{config_.known_servers_max},
      promise_{std::move(saved.promise)},
      highest_attempt_{saved.highest_attempt} {
    if (config_.self.has_state) phase_ = config_.self.outside ? Phase::outside : Phase::member;
}

void Membership::step(Instant now, const Input& input, std::vector<Effect>& effects) {
    now_ = now;
    if (now >= next_) {
        const bool settled = member() && founders_to_tell().empty();
        const Duration pause = config_.retry_interval * (settled ? member_patience : 1);
        next_ = now + pause + prng_.between(Duration{0}, config_.retry_interval / 4);
        on(TimePassed{});
    }
    std::visit(Match{[](const TimePassed&) {}, [&](const auto& happened) { on(happened); }}, input);
    for (Effect& effect : effects_) effects.push_back(std::move(effect));
    effects_.clear();
}

void Membership::on(const TimePassed&) {
    greet_all(true);
    switch (phase_) {
        case Phase::member:
            return tell_founders();
        case Phase::awaiting:
        case Phase::outside:
            ask_for_admission();
            break;
        case Phase::gathering:
            if (saving_) break;
            if (promise_ && promise_->decided) return form_cluster();  // as before the restart
            // Either way the other side may have missed what was said before.
            if (promise_) coordinates() ? ask_for_promises() : answer_promise(promise_->servers[0]);
            consider();
    }
    report_waiting();
}

void Membership::on(const MessageReceived& input) {
    std::visit([&](const auto& message) { receive(message); }, input.message);
}

void Membership::on(const BecameMember&) {
    phase_ = Phase::member;
    config_.self.has_state = true;
    config_.self.outside = false;
    say_anew();
}

void Membership::on(const LostMembership&) {
    if (phase_ == Phase::outside) return;
    phase_ = Phase::outside;
    config_.self.has_state = config_.self.outside = true;
    say_anew();
    ask_for_admission();
}

void Membership::on(const SelfChanged& input) {
    const Card before = std::exchange(config_.self, input.self);
    config_.self.id = before.id;
    config_.self.raft_id = before.raft_id;
    config_.self.has_state = before.has_state;
    config_.self.outside = before.outside;
    config_.self.told_at_ns = std::max(before.told_at_ns, input.self.told_at_ns);
    say_anew();
}

// Whatever we say now holds over what we said before.
void Membership::say_anew() {
    if (config_.self.told_at_ns != 0) ++config_.self.told_at_ns;
    greet_all(true);
}

void Membership::on(const JoinRequested& input) {
    auto& known = config_.join_addresses;
    for (const std::string& address : input.addresses) {
        if (std::find(known.begin(), known.end(), address) == known.end()) known.push_back(address);
        greet(address, true);
    }
}

void Membership::on(const AddressAnswered& input) {
    if (silent_.answered(input.address)) {
        report(Severity::info, "a server answers at " + input.address + " again");
    }
}

void Membership::on(const AddressFailed& input) {
    const auto& configured = config_.join_addresses;
    if (std::find(configured.begin(), configured.end(), input.address) == configured.end()) return;
    if (!silent_.failed(input.address, now_)) return;
    report(Severity::warning, "no server answers at " + input.address + " (" + input.reason +
                                  "); it is tried again and again. Start the server there, open "
                                  "that TCP port between the machines, or correct retry_join");
}

void Membership::receive(const Hello& hello) {
    if (hello.from.id == config_.self.id) return;  // one of the addresses is our own
    if (hello.from.region != config_.self.region) {
        // What it knows of this region must not lead this server into a cluster.
        compare_settings(hello.from);
        if (hello.answer_wanted) greet(hello.from.join_address, false);
        return;
    }
    if (hello.gossip) return;  // it is for Federation, whose card does not follow the membership
    const Card* const known = known_.find(hello.from.id);
    const Card before = known == nullptr ? hello.from : *known;
    remember(hello.from, Source::itself);
    for (const Card& card : hello.known) {
        if (card.id != config_.self.id) {
            remember(card, Source::others);
        } else if (card.told_at_ns != 0 && card.told_at_ns >= config_.self.told_at_ns &&
                   card != config_.self) {
            // From before a restart, after which our clock went back: now holds what we say now.
            config_.self.told_at_ns = card.told_at_ns + 1;
        }
    }
    if (hello.answer_wanted) greet(hello.from.join_address, false);
    // Two servers that move at once find each other through a third.
    const Card* const after = known_.find(hello.from.id);
    if (after != nullptr && !same_addresses(before, *after)) greet_all(false);
    consider();
}

void Membership::remember(const Card& card, Source source) {
    if (source == Source::itself) compare_settings(card);
    if (card.id == config_.self.id || card.region != config_.self.region) return;
    if (known_.hear(card, source)) effects_.push_back(ServerHeardOf{*known_.find(card.id)});
}

void Membership::consider() {
    if (phase_ != Phase::gathering || saving_) return;
    const std::vector<Card> servers = known_.all();
    if (std::any_of(servers.begin(), servers.end(),
                    [](const Card& one) { return one.is_member(); })) {
        if (free_to_join()) await_cluster();
        return;
    }
    const std::size_t expect = config_.self.bootstrap_expect;
    if (promise_ || expect == 0 || expecting_otherwise()) return;
    std::vector<Card> fit = founders();
    if (fit.size() < expect) return;
    fit.resize(expect);
    if (fit.front().id == config_.self.id) begin_attempt(std::move(fit));
}

void Membership::receive(const AdmissionRequested& request) {
    remember(request.from, Source::itself);
    const bool ours = request.from.region == config_.self.region;
    if (member() && ours && request.from.id != config_.self.id) {
        effects_.push_back(AdmitServer{request.from});
    }
}

void Membership::await_cluster() {
    phase_ = Phase::awaiting;
    report(Severity::info, "a cluster exists; asking to be added to it");
    effects_.push_back(AwaitCluster{});
    ask_for_admission();
}

void Membership::ask_for_admission() {
    for (const Card& card : known_.all()) {
        if (card.is_member()) send(card.join_address, AdmissionRequested{config_.self});
    }
}

void Membership::greet_all(bool answer_wanted) {
    std::set<std::string> addresses{config_.join_addresses.begin(), config_.join_addresses.end()};
    for (const Card& card : known_.all()) addresses.insert(card.join_address);
    addresses.erase(config_.self.join_address);
    for (const std::string& address : addresses) greet(address, answer_wanted);
}

void Membership::greet(const std::string& address, bool answer_wanted) {
    send(address, Hello{config_.self, known(), answer_wanted});
}

void Membership::send(const std::string& address, Message message) {
    effects_.push_back(SendMessage{address, std::move(message)});
}

// Where it listens now, which may not be what its card of long ago says.
void Membership::send_to(const Card& card, Message message) {
    const Card* const latest = known_.find(card.id);
    send((latest != nullptr ? *latest : card).join_address, std::move(message));
}

void Membership::report(Severity severity, std::string text) {
    effects_.push_back(Report{severity, std::move(text)});
}

}  // namespace drover::membership
