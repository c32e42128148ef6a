// See wire.hpp.
#include "engine/server/wire.hpp"

#include <memory>
#include <utility>

#include "engine/base/match.hpp"
#include "engine/raft/wire.hpp"
#include "engine/schema/peer.pb.h"
#include "engine/schema/wire/decoding.hpp"

namespace drover::server {
namespace {

std::optional<raft::Term> term_of(std::uint64_t told) {
    return told == 0 ? std::nullopt : std::optional{raft::Term{told}};
}

void put(const SnapshotPart& part, schema::PeerEnvelope::SnapshotPart& out) {
    out.set_announcement(raft::encode(part.announcement));
    out.set_size(part.size);
    out.set_checksum(part.checksum);
    out.set_round(part.round);
    out.set_offset(part.offset);
    out.set_bytes(part.bytes.view().data(), part.bytes.size());
}

Result<PeerMessage> take(schema::PeerEnvelope::SnapshotPart& in) {
    auto announcement = raft::decode(in.announcement());
    if (!announcement) return tl::unexpected{announcement.error()};
    auto* snap = std::get_if<raft::MsgSnap>(&announcement->body);
    if (snap == nullptr) return fail(Errc::corrupt, "a part of a snapshot announces no snapshot");
    snap->snapshot.data = nullptr;
    if (in.offset() > in.size() || in.bytes().size() > in.size() - in.offset()) {
        return fail(Errc::corrupt, "a part of a snapshot of " + std::to_string(in.size()) +
                                       " bytes ends beyond it");
    }
    SnapshotPart part{
        std::move(*announcement), in.size(), in.checksum(), in.round(), in.offset(), {}};
    if (!in.bytes().empty()) {
        part.bytes =
            raft::Payload{std::make_shared<const std::string>(std::move(*in.mutable_bytes()))};
    }
    return PeerMessage{std::move(part)};
}

void put(const PlanRequest& request, schema::PeerEnvelope::PlanRequest& out) {
    out.set_term(request.term.value());
    out.set_work(request.work);
    out.set_index(request.index.value());
    *out.mutable_evaluation() = *request.evaluation;
    out.set_wall(request.wall.value());
    out.set_seed(request.seed);
    out.set_worker(request.worker);
    out.set_part(request.nodes.number);
    out.set_parts(request.nodes.count);
}

PeerMessage take(schema::PeerEnvelope::PlanRequest& in) {
    return PlanRequest{
        raft::Term{in.term()},
        in.work(),
        raft::Index{in.index()},
        std::make_shared<const schema::Evaluation>(std::move(*in.mutable_evaluation())),
        WallTime{in.wall()},
        in.seed(),
        in.worker(),
        {in.part(), in.parts()}};
}

// A server of an earlier release sends invalid text as it has it. Its responses and plans are
// repaired as its entries are. A request keeps its defect, and is rejected as any other would be.
bool parse_envelope(std::string_view bytes, schema::PeerEnvelope& envelope) {
    const schema::Decoded decoded = schema::decode(bytes, envelope);
    if (decoded == schema::Decoded::repaired && envelope.has_request())
        return schema::parse_keeping_defect(bytes, envelope);
    return decoded != schema::Decoded::malformed;
}

}  // namespace

std::string encode_peer_message(const PeerMessage& message) {
    schema::PeerEnvelope envelope;
    std::visit(Match{[&](const raft::Message& one) {
                         envelope.set_raft(raft::encode(one));
                         envelope.set_sent_at_ns(one.sent_at_ns);
                     },
                     [&](const ForwardedRequest& one) {
                         envelope.mutable_request()->set_ticket(one.ticket.value());
                         *envelope.mutable_request()->mutable_request() = *one.request;
                         if (one.term) envelope.mutable_request()->set_term(one.term->value());
                     },
                     [&](const ForwardedResponse& one) {
                         envelope.mutable_response()->set_ticket(one.ticket.value());
                         *envelope.mutable_response()->mutable_response() = *one.response;
                         if (one.term) envelope.mutable_response()->set_term(one.term->value());
                     },
                     [&](const SnapshotPart& one) { put(one, *envelope.mutable_snapshot_part()); },
                     [&](const SnapshotReceived& one) {
                         auto& out = *envelope.mutable_snapshot_received();
                         out.set_term(one.snapshot.term.value());
                         out.set_index(one.snapshot.index.value());
                         out.set_round(one.round);
                         out.set_bytes(one.bytes);
                     },
                     [&](const NoMember& one) {
                         envelope.mutable_no_member()->set_index(one.index.value());
                         envelope.mutable_no_member()->set_may_return(one.may_return);
                     },
                     [&](const PlanRequest& one) { put(one, *envelope.mutable_plan_request()); },
                     [&](const PlanResponse& one) {
                         auto& out = *envelope.mutable_plan_response();
                         out.set_term(one.term.value());
                         out.set_work(one.work);
                         *out.mutable_output() = *one.output;
                     }},
               message);
    return envelope.SerializeAsString();
}

Result<PeerMessage> decode_peer_message(std::string_view bytes) {
    schema::PeerEnvelope envelope;
    if (!parse_envelope(bytes, envelope)) {
        return fail(Errc::corrupt, "a message of " + std::to_string(bytes.size()) +
                                       " bytes from another server cannot be decoded");
    }
    switch (envelope.kind_case()) {
        case schema::PeerEnvelope::kRaft: {
            auto message = raft::decode(
                std::make_shared<const std::string>(std::move(*envelope.mutable_raft())));
            if (!message) return tl::unexpected{message.error()};
            message->sent_at_ns = envelope.sent_at_ns();
            return PeerMessage{std::move(*message)};
        }
        case schema::PeerEnvelope::kRequest: {
            auto& one = *envelope.mutable_request();
            return PeerMessage{ForwardedRequest{
                Ticket{one.ticket()},
                std::make_shared<const schema::Request>(std::move(*one.mutable_request())),
                term_of(one.term())}};
        }
        case schema::PeerEnvelope::kResponse: {
            auto& one = *envelope.mutable_response();
            return PeerMessage{ForwardedResponse{
                Ticket{one.ticket()},
                std::make_shared<const schema::Response>(std::move(*one.mutable_response())),
                term_of(one.term())}};
        }
        case schema::PeerEnvelope::kSnapshotPart:
            return take(*envelope.mutable_snapshot_part());
        case schema::PeerEnvelope::kSnapshotReceived: {
            const auto& one = envelope.snapshot_received();
            return PeerMessage{SnapshotReceived{
                {raft::Term{one.term()}, raft::Index{one.index()}}, one.round(), one.bytes()}};
        }
        case schema::PeerEnvelope::kNoMember:
            return PeerMessage{NoMember{raft::Index{envelope.no_member().index()},
                                        envelope.no_member().may_return()}};
        case schema::PeerEnvelope::kPlanRequest:
            return take(*envelope.mutable_plan_request());
        case schema::PeerEnvelope::kPlanResponse: {
            auto& one = *envelope.mutable_plan_response();
            return PeerMessage{PlanResponse{
                raft::Term{one.term()}, one.work(),
                std::make_shared<const schema::SchedulerOutput>(std::move(*one.mutable_output()))}};
        }
        case schema::PeerEnvelope::KIND_NOT_SET:
            break;
    }
    return fail(Errc::unsupported,
                "a message of a kind that this release does not know came from another server");
}

}  // namespace drover::server
