// A packed allocation says of every field what the message would say: random messages, with fields
// of later releases among them.
#include <google/protobuf/descriptor.h>
#include <google/protobuf/unknown_field_set.h>
#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "engine/base/prng.hpp"
#include "engine/schema/allocation.pb.h"
#include "engine/schema/canonical.hpp"
#include "engine/schema/objects/placement_batch.hpp"
#include "engine/schema/objects/placement_scores.hpp"
#include "engine/state/packed_allocation.hpp"
#include "engine/state/placed_together.hpp"

namespace drover::state {
namespace {

namespace pb = google::protobuf;
using Kind = pb::FieldDescriptor::CppType;

void fill(pb::Message& message, Prng& prng, int depth);

void set_one(pb::Message& message, const pb::FieldDescriptor& field, Prng& prng, int depth) {
    const pb::Reflection& reflection = *message.GetReflection();
    const bool many = field.is_repeated();
    const auto number = prng.below(2) == 0 ? prng.below(200) : prng.next();
    switch (field.cpp_type()) {
        case Kind::CPPTYPE_MESSAGE:
            fill(many ? *reflection.AddMessage(&message, &field)
                      : *reflection.MutableMessage(&message, &field),
                 prng, depth - 1);
            break;
        case Kind::CPPTYPE_STRING: {
            const std::string text(prng.below(40), static_cast<char>('a' + number % 26));
            many ? reflection.AddString(&message, &field, text)
                 : reflection.SetString(&message, &field, text);
            break;
        }
        case Kind::CPPTYPE_UINT64:
            if (!many) reflection.SetUInt64(&message, &field, number);
            break;
        case Kind::CPPTYPE_INT64:
            if (!many) reflection.SetInt64(&message, &field, static_cast<std::int64_t>(number));
            break;
        case Kind::CPPTYPE_BOOL:
            if (!many) reflection.SetBool(&message, &field, number % 2 == 0);
            break;
        case Kind::CPPTYPE_DOUBLE:
            if (!many) reflection.SetDouble(&message, &field, static_cast<double>(number));
            break;
        default:
            break;
    }
}

void fill(pb::Message& message, Prng& prng, int depth) {
    if (depth == 0) return;
    const pb::Descriptor& type = *message.GetDescriptor();
    for (int i = 0; i < type.field_count(); ++i) {
        const pb::FieldDescriptor& field = *type.field(i);
        const auto times = field.is_repeated() ? prng.below(3) : prng.below(2);
        for (std::uint64_t n = 0; n < times; ++n) set_one(message, field, prng, depth);
    }
    if (prng.below(4) != 0) return;
    auto& unknown = *message.GetReflection()->MutableUnknownFields(&message);
    unknown.AddVarint(static_cast<int>(900 + prng.below(9)), prng.next());
    unknown.AddLengthDelimited(static_cast<int>(900 + prng.below(9)), "of a later release");
}

schema::Allocation random_allocation(std::uint64_t seed) {
    Prng prng{seed};
    schema::Allocation allocation;
    fill(allocation, prng, 4);
    return allocation;
}

template <class Message>
bool same(const Message& a, const Message& b) {
    return schema::canonical_bytes(a) == schema::canonical_bytes(b);
}

template <class Message>
bool same(const std::vector<Message>& a, const pb::RepeatedPtrField<Message>& b) {
    return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                      [](const Message& x, const Message& y) { return same(x, y); });
}

struct Kept {
    schema::Allocation message;
    PackedAllocation packed;
};

// Allocations of one batch, as it would be expanded, and as they are kept together.
std::vector<Kept> placed_together(std::uint64_t seed) {
    Prng prng{seed};
    schema::PlacementBatch batch;
    *batch.mutable_common() = random_allocation(seed);
    for (int i = 0; i < 4; ++i) {
        const auto score = [&] { return static_cast<std::int64_t>(prng.next()); };
        schema::add_scored(batch, Uuid::mint(WallTime{}, prng).raw(), {score(), score(), 0, 7});
    }
    const bool with_ports = prng.chance(1, 2);
    for (std::uint32_t i = 0; i < 3; ++i) {
        schema::AllocatedResources resources;
        resources.mutable_shared()->add_ports()->set_value(static_cast<std::int32_t>(8000 + i));
        const std::string id = Uuid::mint(WallTime{}, prng).raw();
        const std::string node = Uuid::mint(WallTime{}, prng).raw();
        const std::array<std::uint32_t, 3> best{i + 1, i + 2, i == 0 ? 0 : i};
        schema::add_to_batch(
            batch, {id, node, i == 1 ? "" : "n1", 7 * i, best, with_ports ? &resources : nullptr});
    }
    const auto together = std::make_shared<const PlacedTogether>(batch.common(), batch);
    std::vector<Kept> all;
    for (const schema::Allocation& one : schema::expand(batch)) {
        const auto place = static_cast<std::uint32_t>(all.size());
        const std::string resources =
            with_ports ? schema::canonical_bytes(one.allocated_resources()) : "";
        const PackedAllocation::Own own{one.id(), one.name(), one.node_id(), one.node_name(),
                                        resources};
        all.push_back({one, PackedAllocation{together, place, own}});
    }
    return all;
}

// Kept alone and kept together.
std::vector<Kept> kept(std::uint64_t seed) {
    std::vector<Kept> all = placed_together(seed);
    const schema::Allocation message = random_allocation(seed);
    all.push_back({message, PackedAllocation{message}});
    return all;
}

void says_what_the_message_says(const PackedAllocation& packed, const schema::Allocation& message) {
    RC_ASSERT(packed.id() == message.id());
    RC_ASSERT(packed.namespace_() == message.namespace_());
    RC_ASSERT(packed.eval_id() == message.eval_id());
    RC_ASSERT(packed.name() == message.name());
    RC_ASSERT(packed.node_id() == message.node_id());
    RC_ASSERT(packed.node_name() == message.node_name());
    RC_ASSERT(packed.job_id() == message.job_id());
    RC_ASSERT(packed.job_version() == message.job_version());
    RC_ASSERT(packed.job_create_index() == message.job_create_index());
    RC_ASSERT(packed.has_job() == message.has_job());
    RC_ASSERT(packed.task_group() == message.task_group());
    RC_ASSERT(same(packed.allocated_resources(), message.allocated_resources()));
    RC_ASSERT(same(packed.metrics(), message.metrics()));
    RC_ASSERT(packed.desired_status() == message.desired_status());
    RC_ASSERT(same(packed.desired_transition(), message.desired_transition()));
    RC_ASSERT(packed.client_status() == message.client_status());
    RC_ASSERT(packed.client_description() == message.client_description());
    RC_ASSERT(same(packed.task_states(), message.task_states()));
    RC_ASSERT(same(packed.alloc_states(), message.alloc_states()));
    RC_ASSERT(packed.deployment_id() == message.deployment_id());
    RC_ASSERT(same(packed.deployment_status(), message.deployment_status()));
    RC_ASSERT(packed.followup_eval_id() == message.followup_eval_id());
    RC_ASSERT(packed.previous_allocation() == message.previous_allocation());
    RC_ASSERT(packed.next_allocation() == message.next_allocation());
    RC_ASSERT(packed.has_reschedule_tracker() == message.has_reschedule_tracker());
    RC_ASSERT(same(packed.reschedule_tracker(), message.reschedule_tracker()));
    RC_ASSERT(packed.create_index() == message.create_index());
    RC_ASSERT(packed.modify_index() == message.modify_index());
    RC_ASSERT(packed.alloc_modify_index() == message.alloc_modify_index());
    RC_ASSERT(packed.create_time() == message.create_time());
    RC_ASSERT(packed.modify_time() == message.modify_time());
}

RC_GTEST_PROP(PackedAllocation, SaysWhatTheMessageSays, (std::uint64_t seed)) {
    for (const Kept& one : kept(seed)) says_what_the_message_says(one.packed, one.message);
}

RC_GTEST_PROP(PackedAllocation, GivesTheMessageBack, (std::uint64_t seed)) {
    for (const auto& [message, packed] : kept(seed)) {
        RC_ASSERT(same(packed.unpack(), message));
        RC_ASSERT(packed.canonical_bytes() == schema::canonical_bytes(message));
        RC_ASSERT(PackedAllocation{packed.unpack()}.canonical_bytes() == packed.canonical_bytes());
    }
}

void change_both(Kept& one, const schema::Allocation& other) {
    using schema::Allocation;
    AllocationChange change;
    change.set(Allocation::kModifyIndexFieldNumber, 1)
        .set(Allocation::kModifyIndexFieldNumber, other.modify_index())
        .set(Allocation::kCreateTimeFieldNumber, static_cast<std::uint64_t>(other.create_time()))
        .set(Allocation::kIdFieldNumber, other.id())
        .set(Allocation::kClientStatusFieldNumber, other.client_status())
        .set(Allocation::kMetricsFieldNumber, other.metrics())
        .set(Allocation::kTaskGroupFieldNumber, "")
        .set_all(Allocation::kTaskStatesFieldNumber, other.task_states());
    one.message.set_modify_index(other.modify_index());
    one.message.set_create_time(other.create_time());
    one.message.set_id(other.id());
    one.message.set_client_status(other.client_status());
    *one.message.mutable_metrics() = other.metrics();
    one.message.clear_task_group();
    *one.message.mutable_task_states() = other.task_states();
    one.packed = change.applied_to(one.packed);
    RC_ASSERT(change.is_known_to(one.packed));
}

RC_GTEST_PROP(PackedAllocation, IsChangedAsTheMessageIs, (std::uint64_t seed)) {
    for (Kept& one : kept(seed)) {
        RC_ASSERT(AllocationChange{}.applied_to(one.packed).canonical_bytes() ==
                  one.packed.canonical_bytes());
        // The second change takes back some of the first.
        for (const std::uint64_t change : {1U, 2U}) {
            change_both(one, random_allocation(seed + change));
            RC_ASSERT(one.packed.canonical_bytes() == schema::canonical_bytes(one.message));
            says_what_the_message_says(one.packed, one.message);
        }
    }
}

RC_GTEST_PROP(PackedAllocation, KnowsWhatItSaysAndNothingElse, (std::uint64_t seed)) {
    constexpr int field = schema::Allocation::kTaskStatesFieldNumber;
    for (const auto& [message, packed] : kept(seed)) {
        AllocationChange same;
        same.set_all(field, message.task_states());
        RC_ASSERT(same.is_known_to(packed));
        schema::Allocation other = message;
        other.add_task_states()->set_task("one more");
        AllocationChange news;
        news.set_all(field, other.task_states());
        RC_ASSERT(!news.is_known_to(packed));
    }
}

}  // namespace
}  // namespace drover::state
