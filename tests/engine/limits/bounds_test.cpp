// Walks the schema of jobs and requests, and checks that every field has a limit or a stated
// reason, and that every limit is enforced.
#include "engine/jobspec/bounds.hpp"

#include <gtest/gtest.h>

#include <set>

#include "engine/jobspec/bounds_table.hpp"
#include "engine/jobspec/jobspec.hpp"
#include "tests/engine/server/requests.hpp"

namespace drover::jobspec {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using FieldPath = std::vector<const FieldDescriptor*>;

TEST(Bounds, every_number_text_and_list_has_a_bound_or_a_reason) {
    EXPECT_EQ(gaps_in_bounds(*schema::Request::descriptor()), std::vector<std::string>{});
    const auto of_responses = gaps_in_bounds(*schema::Response::descriptor());
    EXPECT_EQ(std::ranges::count(of_responses, "drover.schema.Failure.message has no bound"), 1)
        << "the walk finds a field that the table does not know";
}

Bound stated_for(const FieldDescriptor& field) {
    if (const auto declared = declared_bound(field)) return *declared;
    const std::string message =
        field.containing_type()->full_name().substr(std::string_view{"drover.schema."}.size());
    for (const std::string_view wanted : {std::string_view{message}, std::string_view{"*"}}) {
        for (const BoundRow& row : bounds_table()) {
            const std::string fields = " " + std::string{row.fields} + " ";
            if (row.message == wanted && fields.find(" " + field.name() + " ") != fields.npos) {
                return row.bound;
            }
        }
    }
    return {};
}

// Collects one path from the request to each checked field.
void collect_paths(const Descriptor& type, const FieldPath& above, std::set<std::string>& seen,
                   std::vector<FieldPath>& paths) {
    if (!seen.insert(type.full_name()).second) return;
    for (int i = 0; i < type.field_count(); ++i) {
        FieldPath path = above;
        path.push_back(type.field(i));
        paths.push_back(path);
        const Descriptor* const inside = type.field(i)->message_type();
        if (inside != nullptr && stated_for(*type.field(i)).reason.empty()) {
            collect_paths(*inside, path, seen, paths);
        }
    }
}

// Sets the field, or adds an element to it. `size` is the number, or the length of the text.
void put(Message& message, const FieldDescriptor& field, std::uint64_t size) {
    const auto& to = *message.GetReflection();
    const bool many = field.is_repeated();
    if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
        std::string text(size, 'x');
        many ? to.AddString(&message, &field, std::move(text))
             : to.SetString(&message, &field, std::move(text));
    } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
        to.AddMessage(&message, &field);
    } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_INT32) {
        to.SetInt32(&message, &field, static_cast<std::int32_t>(size));
    } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_UINT32) {
        to.SetUInt32(&message, &field, static_cast<std::uint32_t>(size));
    } else if (field.cpp_type() == FieldDescriptor::CPPTYPE_INT64) {
        to.SetInt64(&message, &field, static_cast<std::int64_t>(size));
    } else {
        to.SetUInt64(&message, &field, size);
    }
}

// Builds a request with only `count` values of this size at `path`, and returns its error.
std::string error_with(const FieldPath& path, std::uint64_t count, std::uint64_t size) {
    schema::Request request;
    Message* at = &request;
    for (const FieldDescriptor* field : std::span{path}.first(path.size() - 1)) {
        const auto& to = *at->GetReflection();
        at = field->is_repeated() ? to.AddMessage(at, field) : to.MutableMessage(at, field);
    }
    for (std::uint64_t i = 0; i < count; ++i) put(*at, *path.back(), size);
    const auto checked = check_bounds(request);
    return checked ? "" : checked.error().message;
}

TEST(Bounds, each_bound_admits_its_limit_and_refuses_one_more) {
    std::set<std::string> seen;
    std::vector<FieldPath> paths;
    collect_paths(*schema::Request::descriptor(), {}, seen, paths);
    int tried = 0;
    for (const FieldPath& path : paths) {
        SCOPED_TRACE(path.back()->full_name());
        const Bound bound = stated_for(*path.back());
        if (const std::uint64_t size = bound.most + bound.bytes; size != 0) {
            EXPECT_EQ(error_with(path, 1, size), "");
            EXPECT_TRUE(error_with(path, 1, size + 1).contains(", and the limit is "));
            ++tried;
        }
        if (bound.items == 0) continue;
        EXPECT_EQ(error_with(path, bound.items, 1), "");
        EXPECT_TRUE(error_with(path, bound.items + 1, 1)
                        .ends_with(" has " + std::to_string(bound.items + 1) +
                                   " entries, and the limit is " + std::to_string(bound.items)));
        ++tried;
    }
    EXPECT_GT(tried, 200);
}

Validation validation_of(schema::Job job) {
    canonicalise(job);
    return validate(job);
}

std::string errors_of(schema::Job job) { return error_text(validation_of(std::move(job)).errors); }

schema::Job with_groups(schema::Job job, int count) {
    while (job.task_groups_size() < count) {
        schema::TaskGroup group = job.task_groups(0);
        group.set_name("g" + std::to_string(job.task_groups_size()));
        *job.add_task_groups() = std::move(group);
    }
    return job;
}

#define EXPECT_MENTIONS(text, part) EXPECT_TRUE((text).contains(part)) << (text)

TEST(Bounds, an_error_names_the_field_its_value_and_the_limit) {
    schema::Job job = server::service_job("j", 1);
    job.mutable_task_groups(0)->mutable_update()->set_canary(2'000'000'000);
    EXPECT_MENTIONS(errors_of(job),
                    "group \"web\", update: canary is 2000000000, and the limit is 10000");
    EXPECT_MENTIONS(errors_of(server::service_job(std::string(100'000, 'j'), 50'000)),
                    "id has 100000 bytes, and the limit is 1024");
}

TEST(Bounds, a_value_is_not_nested_deeper_than_servers_can_decode) {
    schema::Job job = server::service_job("j", 1);
    schema::Value* value =
        job.mutable_task_groups(0)->mutable_tasks(0)->add_config()->mutable_value();
    while (check_bounds(job)) {
        ASSERT_TRUE(
            schema::Request{}.ParseFromString(server::register_job(job).SerializeAsString()));
        value = value->mutable_list()->add_items();
    }
    EXPECT_MENTIONS(errors_of(job), "nested deeper");
}

TEST(Bounds, products_of_fields_are_bounded_too) {
    EXPECT_EQ(errors_of(server::service_job(std::string(200, 'j'), 50'000)), "");

    schema::Job ports = server::service_job("j", 50'000);
    auto& network = *ports.mutable_task_groups(0)->add_networks();
    for (int i = 0; i < 100; ++i) network.add_dynamic_ports()->set_label("p" + std::to_string(i));
    EXPECT_MENTIONS(errors_of(ports), "the 50000 allocations of the job take");
    ports.mutable_task_groups(0)->set_count(1000);
    EXPECT_EQ(errors_of(ports), "");

    schema::Job canaries = server::service_job("j", 1);
    canaries.mutable_update()->set_canary(6000);
    EXPECT_MENTIONS(errors_of(with_groups(canaries, 2)), "update.canary is 12000 in all groups");

    schema::Job meta = server::service_job("j", 1);
    meta.add_meta()->set_value(std::string(1 << 20, 'x'));
    EXPECT_MENTIONS(errors_of(with_groups(meta, 200)), "the 200 groups and their tasks inherit");

    schema::Job patterns = server::service_job("j", 1);
    auto& constraint = *patterns.add_constraints();
    constraint.set_l_target("${node.class}");
    constraint.set_operand("regexp");
    constraint.set_r_target("[a-z]{1000}[0-9]{1000}[A-Z]{1000}");
    EXPECT_EQ(errors_of(patterns), "");
    EXPECT_MENTIONS(errors_of(with_groups(patterns, 400)), "instructions");

    schema::Job system = server::service_job("j", 1);
    system.set_type("system");
    system = with_groups(system, 1000);
    EXPECT_TRUE(check_workload(system, 100));
    EXPECT_FALSE(check_workload(system, 5000));
}

TEST(Bounds, placeholders_do_not_multiply_the_name_of_a_service) {
    const auto repeated = [](const char* text) {
        std::string all;
        for (int i = 0; i < 80; ++i) all += text;
        return all;
    };
    schema::Job job = server::service_job("j", 1);
    job.set_name(repeated("${TASKGROUP}"));
    job.mutable_task_groups(0)->set_name(repeated("${GROUP}"));
    job.mutable_task_groups(0)->add_services()->set_name(repeated("${JOB}"));
    canonicalise(job);
    EXPECT_LT(job.task_groups(0).services(0).name().size(), 4096U);
    EXPECT_MENTIONS(errors_of(job), "and the limit is 1024");
}

TEST(Bounds, a_restart_delay_below_the_floor_is_a_warning) {
    schema::Job job = server::service_job("j", 1);
    auto& restart = *job.mutable_task_groups(0)->mutable_restart_policy();
    restart.set_delay(0);
    EXPECT_EQ(errors_of(job), "");
    EXPECT_MENTIONS(warning_text(validation_of(job).warnings),
                    "restart: delay 0s is below the minimum of 1s");
    restart.set_attempts(0);
    EXPECT_EQ(warning_text(validation_of(job).warnings), "");
}

}  // namespace
}  // namespace drover::jobspec
