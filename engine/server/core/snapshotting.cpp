// Starting over from a snapshot: one that a leader has sent, or one that an operator has restored.
// See core.hpp; snapshots.hpp is about those that a server gives.
#include <algorithm>
#include <utility>

#include "engine/base/sometimes.hpp"
#include "engine/server/core/core.hpp"
#include "engine/server/snapshots/snapshot.hpp"

namespace drover::server {
namespace {

// Whoever waits for a change knows a state that is gone: it is answered with what there is now.
// Those are returned that were waiting already.
std::vector<RequestKey> answer_all_that_wait(Requests& requests) {
    for (const Phase phase : {Phase::held, Phase::reading, Phase::confirmed, Phase::parked}) {
        for (const RequestKey key : requests.in_phase(phase)) {
            Pending& pending = *requests.find(key);
            if (pending.request->query().min_index() == 0) continue;
            auto at_once = std::make_shared<schema::Request>(*pending.request);
            at_once->mutable_query()->set_min_index(0);
            pending.request = std::move(at_once);
        }
    }
    return requests.in_phase(Phase::parked);
}

}  // namespace

// An operator brought another state back: nothing that was known about the old one holds.
void Server::Core::restored(Step& step, const std::vector<state::SnapshotSection>& unknown) {
    state_.keep(unknown);
    events_.begin_at(view());
    drop_leaders_work();
    parked_.wake(answer_all_that_wait(requests_));
    step.report(Severity::warning, "the state was replaced by that of a snapshot at entry " +
                                       std::to_string(view().applied_index()));
}

void Server::Core::on(Step& step, raft::RaftId from, const SnapshotPart& part) {
    if (part.announcement.from != from || part.announcement.term < raft_.term()) return;
    const raft::EntryId snapshot =
        std::get<raft::MsgSnap>(part.announcement.body).snapshot.meta.id();
    std::uint64_t held = part.size;
    if (snapshot.index > raft_.commit_index()) {
        held = receiving_.take(part);
        if (raft::SharedBytes whole = receiving_.take_whole()) {
            SOMETIMES("server.snapshot_received_whole");
            raft::Message message = part.announcement;
            std::get<raft::MsgSnap>(message.body).snapshot.data = std::move(whole);
            hear(step, from, message);
        }
    } else {
        receiving_.forget();
        raft_.receive(step.now, part.announcement);  // answers that there is no need of it
    }
    step.emit(SendMessage{from, SnapshotReceived{snapshot, part.round, held}});
}

void Server::Core::install(Step& step, const raft::Snapshot& snapshot) {
    auto incoming = std::exchange(incoming_, std::nullopt);
    Result<LoadedSnapshot> loaded = incoming && incoming->data == snapshot.data
                                        ? Result<LoadedSnapshot>{std::move(incoming->loaded)}
                                        : load_snapshot(snapshot, state_.config());
    if (!loaded) {
        return halt(step, "the snapshot received at index " +
                              std::to_string(snapshot.meta.index.value()) +
                              " cannot be loaded: " + loaded.error().message);
    }
    state_.replace(std::move(*loaded));
    events_.begin_at(view());
    snapshots_.installed(snapshot.meta.index, snapshot.data);
    if (group().is_member(raft_.id())) belonging_.take_in();
    // What the log held is gone, and with it the proof of what became of these.
    for (const RequestKey key : slots_.drop_through(snapshots_.index())) {
        refuse(step, key,
               {Errc::unknown_outcome,
                "this server lost leadership before the write was committed, and a snapshot has "
                "taken the place of the log; read to see whether it took effect"});
    }
    for (const RequestKey key : requests_.in_phase(Phase::forwarded))
        requests_.at(key).fate_hidden = true;
    parked_.wake(answer_all_that_wait(requests_));
    servers_changed(step);
}

}  // namespace drover::server
