// Enforces the limits of bounds_table.cpp through protobuf reflection. See bounds.hpp.
#include "engine/jobspec/bounds.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/jobspec/bounds_table.hpp"
#include "engine/schema/job.pb.h"
#include "engine/schema/options.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::jobspec {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// Protobuf decodes at most 100 levels, and log entries and responses add a few levels around a job.
constexpr int nesting_max = 90;
constexpr std::uint64_t messages_max = 1'000'000;
constexpr Bound uuid_bound{.bytes = 64};

struct MessageBounds;
struct FieldBound {
    const FieldDescriptor* field;
    Bound bound;
    const MessageBounds* inside;  // null unless the field holds messages that are checked
};
struct MessageBounds {
    bool is_job = false;
    std::uint64_t total_bytes = 0;
    std::vector<FieldBound> fields;  // only fields that need a check
};

std::string short_name(const Descriptor& type) {
    return type.full_name().substr(type.file()->package().size() + 1);
}

bool is_stated(const FieldDescriptor& field, const Bound& bound) {
    if (!bound.reason.empty()) return true;
    if (field.is_repeated() && bound.items == 0) return false;
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_STRING:
            return bound.bytes != 0;
        case FieldDescriptor::CPPTYPE_MESSAGE:
        case FieldDescriptor::CPPTYPE_BOOL:
        case FieldDescriptor::CPPTYPE_ENUM:
            return true;
        default:
            return bound.most != 0;
    }
}

// The bounds table, resolved against all message types reachable from one root type.
class ResolvedBounds {
public:
    explicit ResolvedBounds(const Descriptor& root) {
        for (const BoundRow& row : bounds_table()) {
            std::string_view rest = row.fields;
            do {
                const std::string_view field = rest.substr(0, rest.find(' '));
                rest.remove_prefix(std::min(rest.size(), field.size() + 1));
                const std::string key = std::string{row.message} + "." + std::string{field};
                if (!rows_.emplace(key, row.bound).second) gaps_.push_back(key + " has two rows");
            } while (!rest.empty());
        }
        resolve(root);
        for (const auto& [key, bound] : rows_) {
            if (!used_.contains(key)) gaps_.push_back(key + " is no field that is checked");
        }
    }

    [[nodiscard]] const MessageBounds& of(const Descriptor& type) const {
        return messages_.at(type.full_name());
    }
    [[nodiscard]] const std::vector<std::string>& gaps() const { return gaps_; }

private:
    std::optional<Bound> take(const std::string& key) {
        const auto found = rows_.find(key);
        if (found == rows_.end()) return std::nullopt;
        used_.insert(key);
        return found->second;
    }

    Bound bound_of(const FieldDescriptor& field) {
        if (const auto declared = declared_bound(field)) return *declared;
        if (auto own = take(short_name(*field.containing_type()) + "." + field.name())) return *own;
        if (field.options().GetExtension(schema::uuid)) return uuid_bound;
        return take("*." + field.name()).value_or(Bound{});
    }

    const MessageBounds& resolve(const Descriptor& type) {
        const auto [at, is_new] = messages_.try_emplace(type.full_name());
        MessageBounds& resolved = at->second;
        if (!is_new) return resolved;
        resolved.is_job = &type == schema::Job::descriptor();
        resolved.total_bytes = take(short_name(type) + ".").value_or(Bound{}).total_bytes;
        for (int i = 0; i < type.field_count(); ++i) {
            const FieldDescriptor& field = *type.field(i);
            const Bound bound = bound_of(field);
            if (!is_stated(field, bound)) gaps_.push_back(field.full_name() + " has no bound");
            const bool descends = field.message_type() != nullptr && bound.reason.empty();
            if (descends || bound.most + bound.bytes + bound.items + bound.total_bytes > 0) {
                const MessageBounds* inside = descends ? &resolve(*field.message_type()) : nullptr;
                resolved.fields.push_back({&field, bound, inside});
            }
        }
        return resolved;
    }

    std::map<std::string, Bound> rows_;
    std::set<std::string> used_;
    std::map<std::string, MessageBounds> messages_;
    std::vector<std::string> gaps_;
};

// Returns the field's name in job files, or its protobuf name if job files have no name for it.
std::string shown_name(const FieldDescriptor& field) {
    const std::string& in_files = field.options().GetExtension(schema::hcl);
    return in_files.empty() || in_files == "-" ? field.name() : in_files;
}

// Names an element in an error: `group "web"`, or `constraint 3` if the element has no name.
std::string shown_part(const FieldDescriptor& field, const Message& part, int position) {
    if (!field.is_repeated()) return shown_name(field);
    for (const char* const label : {"name", "label", "key"}) {
        const FieldDescriptor* const found = part.GetDescriptor()->FindFieldByName(label);
        if (found == nullptr) continue;
        const std::string name = part.GetReflection()->GetString(part, found);
        if (!name.empty()) return shown_name(field) + " " + quoted(name);
    }
    return shown_name(field) + " " + std::to_string(position + 1);
}

struct Violation {
    std::string text;
    std::vector<std::string> path{};  // innermost first
};
using MaybeViolation = std::optional<Violation>;

Violation too_much(const std::string& subject, std::uint64_t amount, const char* unit,
                   std::uint64_t limit) {
    return {subject + " has " + std::to_string(amount) + " " + unit + ", and the limit is " +
            std::to_string(limit)};
}

// Unsigned values above INT64_MAX are clamped to INT64_MAX.
std::int64_t number_in(const Message& message, const FieldDescriptor& field, int position) {
    const auto& from = *message.GetReflection();
    const bool many = field.is_repeated();
    switch (field.cpp_type()) {
        case FieldDescriptor::CPPTYPE_INT32:
            return many ? from.GetRepeatedInt32(message, &field, position)
                        : from.GetInt32(message, &field);
        case FieldDescriptor::CPPTYPE_UINT32:
            return many ? from.GetRepeatedUInt32(message, &field, position)
                        : from.GetUInt32(message, &field);
        case FieldDescriptor::CPPTYPE_UINT64:
            return static_cast<std::int64_t>(
                std::min<std::uint64_t>(many ? from.GetRepeatedUInt64(message, &field, position)
                                             : from.GetUInt64(message, &field),
                                        INT64_MAX));
        default:
            return many ? from.GetRepeatedInt64(message, &field, position)
                        : from.GetInt64(message, &field);
    }
}

MaybeViolation check_number(const Message& message, const FieldBound& one, int position) {
    const std::int64_t number = number_in(message, *one.field, position);
    const auto most = static_cast<std::int64_t>(one.bound.most);
    if (number >= -most && number <= most) return std::nullopt;
    const bool is_duration = one.field->options().GetExtension(schema::duration);
    const auto shown = [is_duration](std::int64_t value) {
        return is_duration ? duration_text(Duration{value}) : std::to_string(value);
    };
    return Violation{shown_name(*one.field) + " is " + shown(number) + ", and the limit is " +
                     shown(number < 0 ? -most : most)};
}

MaybeViolation check_text(const Message& message, const FieldBound& one, int position) {
    const auto& from = *message.GetReflection();
    std::string unused;
    const std::size_t size =
        one.field->is_repeated()
            ? from.GetRepeatedStringReference(message, one.field, position, &unused).size()
            : from.GetStringReference(message, one.field, &unused).size();
    if (size <= one.bound.bytes) return std::nullopt;
    const std::string element = one.field->is_repeated() ? "an element of " : "";
    return too_much(element + shown_name(*one.field), size, "bytes", one.bound.bytes);
}

const Message& part_of(const Message& message, const FieldDescriptor& field, int position) {
    const auto& from = *message.GetReflection();
    return field.is_repeated() ? from.GetRepeatedMessage(message, &field, position)
                               : from.GetMessage(message, &field);
}

// Asks a oneof only once which member is set, because those of a request have a hundred members.
class FieldCounter {
public:
    explicit FieldCounter(const Message& message)
        : message_{message}, from_{*message.GetReflection()} {}

    int count(const FieldDescriptor& field) {
        if (field.is_repeated()) return from_.FieldSize(message_, &field);
        const google::protobuf::OneofDescriptor* const oneof = field.real_containing_oneof();
        if (oneof == nullptr) return int{from_.HasField(message_, &field)};
        if (std::exchange(oneof_, oneof) != oneof)
            member_ = from_.GetOneofFieldDescriptor(message_, oneof);
        return int{member_ == &field};
    }

private:
    const Message& message_;
    const google::protobuf::Reflection& from_;
    const google::protobuf::OneofDescriptor* oneof_{};
    const FieldDescriptor* member_{};
};

// Walks one message and stops at the first violation.
class BoundsWalk {
public:
    MaybeViolation check(const Message& message, const MessageBounds& bounds, int depth) {
        if (++messages_ > messages_max) {
            return Violation{"there are more blocks and values than the limit of " +
                             std::to_string(messages_max)};
        }
        if (bounds.is_job) depth = 0;
        if (depth > nesting_max) {
            return Violation{"values are nested deeper than the limit of " +
                             std::to_string(nesting_max) +
                             " levels, of which a list takes two and a map three"};
        }
        FieldCounter counter{message};
        for (const FieldBound& one : bounds.fields) {
            const int count = counter.count(*one.field);
            if (count == 0) continue;
            if (auto found = check_sizes(message, one, count)) return found;
            if (auto found = check_elements(message, one, count, depth)) return found;
        }
        const std::uint64_t size = bounds.total_bytes == 0 ? 0 : message.ByteSizeLong();
        if (size <= bounds.total_bytes) return std::nullopt;
        return too_much("the " + message.GetDescriptor()->name(), size, "bytes",
                        bounds.total_bytes);
    }

private:
    MaybeViolation check_sizes(const Message& message, const FieldBound& one, int count) {
        const Bound& bound = one.bound;
        const auto items = static_cast<std::uint64_t>(count);
        if (bound.items != 0 && items > bound.items) {
            return too_much(shown_name(*one.field), items, "entries", bound.items);
        }
        if (bound.items_in_all != 0) {
            const std::uint64_t in_all = in_all_[one.field->full_name()] += items;
            if (in_all > bound.items_in_all) {
                return too_much(shown_name(*one.field), in_all, "entries or more in the whole job",
                                bound.items_in_all);
            }
        }
        if (bound.total_bytes == 0) return std::nullopt;
        std::uint64_t size = 0;
        for (int i = 0; i < count; ++i) size += part_of(message, *one.field, i).ByteSizeLong();
        if (size <= bound.total_bytes) return std::nullopt;
        return too_much(shown_name(*one.field), size, "bytes", bound.total_bytes);
    }

    MaybeViolation check_elements(const Message& message, const FieldBound& one, int count,
                                  int depth) {
        for (int i = 0; i < count; ++i) {
            MaybeViolation found;
            if (one.bound.most != 0) found = check_number(message, one, i);
            if (one.bound.bytes != 0) found = check_text(message, one, i);
            if (one.inside != nullptr) {
                const Message& part = part_of(message, *one.field, i);
                found = check(part, *one.inside, depth + 1);
                const bool is_wrapper = message.GetDescriptor() == schema::Request::descriptor();
                if (found && !is_wrapper) found->path.push_back(shown_part(*one.field, part, i));
            }
            if (found) return found;
        }
        return std::nullopt;
    }

    std::uint64_t messages_ = 0;
    std::map<std::string_view, std::uint64_t> in_all_;
};

}  // namespace

Result<void> check_bounds(const Message& message) {
    static const ResolvedBounds resolved{*schema::Request::descriptor()};
    auto found = BoundsWalk{}.check(message, resolved.of(*message.GetDescriptor()), 0);
    if (!found) return {};
    constexpr std::size_t parts_shown_max = 6;
    std::ranges::reverse(found->path);
    found->path.resize(std::min(found->path.size(), parts_shown_max));
    std::string where;
    for (const std::string& part : found->path) where += (where.empty() ? "" : ", ") + part;
    return fail(Errc::invalid_argument, (where.empty() ? "" : where + ": ") + found->text);
}

std::vector<std::string> gaps_in_bounds(const Descriptor& root) {
    return ResolvedBounds{root}.gaps();
}

}  // namespace drover::jobspec
