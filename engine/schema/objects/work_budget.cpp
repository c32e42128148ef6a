#include "engine/schema/objects/work_budget.hpp"

#include <algorithm>
#include <vector>

#include "engine/base/pattern.hpp"
#include "engine/base/saturating.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/options.pb.h"
#include "engine/schema/request.pb.h"

namespace drover::schema {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using Fields = std::vector<const FieldDescriptor*>;

constexpr std::int64_t bytes_per_field = 16, bytes_per_text = 32, bytes_per_block = 128;

// The fields of one type that each walk must visit.
struct CostlyFields {
    Fields sized, unshared, with_patterns;
};

bool is_condition(const Descriptor* type) {
    return type == Constraint::descriptor() || type == Affinity::descriptor();
}

class CostlyFieldTable {
public:
    CostlyFieldTable() { add(*Request::descriptor()); }
    [[nodiscard]] const CostlyFields& of(const Descriptor& type) const { return types_.at(&type); }

private:
    const CostlyFields& add(const Descriptor& type) {
        const auto [at, is_new] = types_.try_emplace(&type);
        CostlyFields& fields = at->second;
        if (!is_new) return fields;
        const auto shared = split(type.options().GetExtension(shared_fields), ' ');
        for (int i = 0; i < type.field_count(); ++i) {
            const FieldDescriptor* const field = type.field(i);
            const Descriptor* const inner = field->message_type();
            if (inner == nullptr && field->cpp_type() != FieldDescriptor::CPPTYPE_STRING) continue;
            fields.sized.push_back(field);
            if (std::ranges::count(shared, field->name()) == 0) fields.unshared.push_back(field);
            if (inner != nullptr && (!add(*inner).with_patterns.empty() || is_condition(inner)) &&
                !inner->options().HasExtension(budget_steps))
                fields.with_patterns.push_back(field);
        }
        return fields;
    }

    std::map<const Descriptor*, CostlyFields> types_;  // for lookups only, never iterated
};

const CostlyFields& costly_fields(const Message& message) {
    static const CostlyFieldTable table;
    return table.of(*message.GetDescriptor());
}

// Calls one of the functions for each value of the fields, and says whether it is in a list.
void for_each_value(const Message& message, const Fields& fields, auto on_text, auto on_block) {
    const auto& from = *message.GetReflection();
    std::string unused;
    for (const FieldDescriptor* const field : fields) {
        const bool is_text = field->message_type() == nullptr;
        if (!field->is_repeated() && from.HasField(message, field))
            is_text ? on_text(from.GetStringReference(message, field, &unused), false)
                    : on_block(from.GetMessage(message, field), false);
        for (int i = 0; field->is_repeated() && i < from.FieldSize(message, field); ++i)
            is_text ? on_text(from.GetRepeatedStringReference(message, field, i, &unused), true)
                    : on_block(from.GetRepeatedMessage(message, field, i), true);
    }
}

template <class Condition>
std::string_view pattern_in(const Message& message) {
    const auto* const one = google::protobuf::DynamicCastToGenerated<Condition>(&message);
    return one != nullptr && one->operand() == "regexp" ? one->r_target() : std::string_view{};
}

}  // namespace

WorkBudget::WorkBudget(const Descriptor& type)
    : bytes_max_{std::int64_t{type.options().GetExtension(budget_mib)} << 20},
      steps_max_{type.options().GetExtension(budget_steps)} {}

Result<void> WorkBudget::spend_bytes(std::int64_t bytes, const std::string& what,
                                     const char* remedy) {
    const std::int64_t earlier = bytes_;
    bytes_ = saturating_add(bytes_, bytes);
    if (bytes_ <= bytes_max_) return {};
    return fail(Errc::invalid_argument,
                what + " take " + std::to_string(bytes) + " bytes" +
                    (bytes > bytes_max_ ? "" : " beside " + std::to_string(earlier) + " others") +
                    ", and the limit is " + std::to_string(bytes_max_) + "; " + remedy);
}

Result<void> WorkBudget::spend_on_patterns(const Message& message, std::int64_t times) {
    if (is_condition(message.GetDescriptor())) {
        return spend_on_pattern(pattern_in<Constraint>(message), times).and_then([&] {
            return spend_on_pattern(pattern_in<Affinity>(message), times);
        });
    }
    Result<void> spent;
    for_each_value(
        message, costly_fields(message).with_patterns, [](const std::string&, bool) {},
        [&](const Message& block, bool) {
            if (spent) spent = spend_on_patterns(block, times);
        });
    return spent;
}

Result<void> WorkBudget::spend_on_pattern(std::string_view pattern, std::int64_t times) {
    if (pattern.empty()) return {};
    const auto [known, is_new] = pattern_steps_.try_emplace(pattern);
    if (is_new)
        known->second =
            compile_pattern(pattern, {std::min(steps_max_, PatternOptions{}.steps_max)}).steps;
    steps_ += known->second * times;
    if (steps_ <= steps_max_) return {};
    return fail(Errc::invalid_argument,
                "the regexp constraints and affinities compile to " + std::to_string(steps_) +
                    " instructions or more, and the limit is " + std::to_string(steps_max_) +
                    "; write fewer or simpler patterns");
}

std::int64_t memory_of(const Message& message) {
    std::int64_t bytes = bytes_per_field * (2 + message.GetDescriptor()->field_count());
    for_each_value(
        message, costly_fields(message).sized,
        [&](const std::string& text, bool) { bytes += bytes_per_text + std::ssize(text); },
        [&](const Message& block, bool) { bytes += memory_of(block); });
    return bytes;
}

// A name stands in an allocation's resources, and again in its node's reports.
std::int64_t unshared_bytes(const Message& part) {
    std::int64_t bytes = 0;
    for_each_value(
        part, costly_fields(part).unshared,
        [&](const std::string& text, bool is_listed) {
            bytes += (is_listed ? bytes_per_text : 0) + 2 * std::ssize(text);
        },
        [&](const Message& block, bool is_listed) {
            bytes += (is_listed ? bytes_per_block : 0) + unshared_bytes(block);
        });
    return bytes;
}

}  // namespace drover::schema
