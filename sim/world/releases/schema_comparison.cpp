#include "sim/world/releases/schema_comparison.hpp"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor_database.h>

#include <fstream>
#include <set>

#include "engine/host/host.pb.h"
#include "engine/raft/raft.pb.h"
#include "engine/schema/client_state.pb.h"
#include "engine/schema/csi_protocol.pb.h"
#include "engine/schema/diff.pb.h"
#include "engine/schema/entry.pb.h"
#include "engine/schema/membership.pb.h"
#include "engine/schema/peer.pb.h"
#include "engine/schema/periodic_launch.pb.h"
#include "engine/schema/snapshot.pb.h"
#include "engine/schema/stream.pb.h"
#include "engine/schema/view.pb.h"
#include "engine/state/features.hpp"

namespace drover::sim {
namespace {

namespace pb = google::protobuf;

// Looks up the types of a schema by name.
class Types {
public:
    explicit Types(const Schema& schema) {
        for (const auto& file : schema.file()) files_.Add(file);
    }
    [[nodiscard]] const pb::DescriptorPool& pool() const { return pool_; }

private:
    pb::SimpleDescriptorDatabase files_;
    pb::DescriptorPool pool_{&files_};
};

std::string shape_of(const pb::FieldDescriptor& field) {
    std::string text = field.has_presence() ? "one " : "";
    if (field.is_repeated()) text = "repeated ";
    if (const auto* oneof = field.real_containing_oneof()) text += "of " + oneof->name() + " ";
    text += field.type_name();
    if (field.message_type() != nullptr) text += " " + field.message_type()->full_name();
    if (field.enum_type() != nullptr) text += " " + field.enum_type()->full_name();
    return text;
}

class Comparison {
public:
    explicit Comparison(const Schema& newer) : newer_{newer} {}

    void compare(const pb::FileDescriptor& then) {
        for (int i = 0; i < then.message_type_count(); ++i) compare(*then.message_type(i));
        for (int i = 0; i < then.enum_type_count(); ++i) compare(*then.enum_type(i));
    }
    std::vector<std::string> broken;

private:
    void compare(const pb::Descriptor& then) {
        const auto* const now = newer_.pool().FindMessageTypeByName(then.full_name());
        if (now == nullptr) return broken.push_back(then.full_name() + " is gone");
        for (int i = 0; i < then.field_count(); ++i) compare(*then.field(i), *now);
        for (int i = 0; i < then.nested_type_count(); ++i) compare(*then.nested_type(i));
        for (int i = 0; i < then.enum_type_count(); ++i) compare(*then.enum_type(i));
    }

    void compare(const pb::FieldDescriptor& then, const pb::Descriptor& message) {
        if (is_renumbered(then, message.FindFieldByName(then.name()))) return;
        const auto* const now = message.FindFieldByNumber(then.number());
        if (now == nullptr) return broken.push_back(then.full_name() + " is gone");
        if (shape_of(*now) == shape_of(then)) return;
        broken.push_back(then.full_name() + " was " + shape_of(then) + " and is " + shape_of(*now));
    }

    void compare(const pb::EnumDescriptor& then) {
        const auto* const now = newer_.pool().FindEnumTypeByName(then.full_name());
        if (now == nullptr) return broken.push_back(then.full_name() + " is gone");
        for (int i = 0; i < then.value_count(); ++i) {
            const pb::EnumValueDescriptor& value = *then.value(i);
            if (is_renumbered(value, now->FindValueByName(value.name()))) continue;
            if (now->FindValueByNumber(value.number()) == nullptr)
                broken.push_back(value.full_name() + " is gone");
        }
    }

    template <class Numbered>
    bool is_renumbered(const Numbered& then, const Numbered* namesake) {
        if (namesake == nullptr || namesake->number() == then.number()) return false;
        broken.push_back(then.full_name() + " had number " + std::to_string(then.number()) +
                         " and has " + std::to_string(namesake->number()));
        return true;
    }

    Types newer_;
};

void add_with_imports(const pb::FileDescriptor& file, std::set<std::string>& added, Schema& into) {
    if (!added.insert(file.name()).second) return;
    for (int i = 0; i < file.dependency_count(); ++i)
        add_with_imports(*file.dependency(i), added, into);
    file.CopyTo(into.add_file());
}

}  // namespace

Result<Schema> read_schema(const std::filesystem::path& file) {
    std::ifstream in{file, std::ios::binary};
    if (!in) return fail(Errc::not_found, file.string() + " cannot be read");
    Schema schema;
    if (!schema.ParseFromIstream(&in) || schema.file().empty())
        return fail(
            Errc::corrupt,
            file.string() + " is not a set of Protobuf descriptors; `make engine` rewrites it");
    return schema;
}

Schema current_schema() {
    Schema all;
    std::set<std::string> added;
    // The list has one message from each .proto file that no other file imports.
    for (const pb::Descriptor* root :
         {host::wire::Create::descriptor(), raft::wire::Append::descriptor(),
          schema::PeerEnvelope::descriptor(), schema::ClientAgentRecord::descriptor(),
          schema::ServerCard::descriptor(), schema::StateMeta::descriptor(),
          schema::LogStreamOpening::descriptor(), schema::JobDiff::descriptor(),
          schema::PeriodicLaunch::descriptor(), csi::Empty::descriptor(),
          schema::Cause::descriptor()}) {
        add_with_imports(*root->file(), added, all);
    }
    return all;
}

std::vector<std::string> broken_fields(const Schema& older, const Schema& newer) {
    const Types types{older};
    Comparison comparison{newer};
    for (const auto& file : older.file()) {
        if (file.package().starts_with("google.")) continue;
        const auto* const then = types.pool().FindFileByName(file.name());
        if (then == nullptr) return {"the descriptor of " + file.name() + " is damaged"};
        comparison.compare(*then);
    }
    return std::move(comparison.broken);
}

std::vector<std::string> ungated_entries(const Schema& older, std::uint32_t level) {
    const Types types{older};
    const pb::Descriptor& now = *schema::Entry::descriptor();
    const auto* const then = types.pool().FindMessageTypeByName(now.full_name());
    const pb::OneofDescriptor& bodies = *now.FindOneofByName("body");
    std::vector<std::string> ungated;
    for (int i = 0; then != nullptr && i < bodies.field_count(); ++i) {
        const pb::FieldDescriptor& body = *bodies.field(i);
        if (then->FindFieldByNumber(body.number()) != nullptr) continue;
        if (state::level_of_entry_type(static_cast<std::uint32_t>(body.number())) > level) continue;
        ungated.push_back("the entry type " + body.name() + " is new, and no feature level above " +
                          std::to_string(level) + " gates it");
    }
    return ungated;
}

}  // namespace drover::sim
