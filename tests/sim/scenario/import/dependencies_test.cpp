// Tests which names are taken from a template.
#include "sim/scenario/import/dependencies.hpp"

#include <gtest/gtest.h>

namespace drover::sim {
namespace {

TEST(Dependencies, are_the_literal_names_of_services) {
    using Names = std::set<std::string>;
    for (const auto& [text, names] : std::vector<std::pair<std::string, Names>>{
             {R"({{range nomadService "db"}}{{ service `cache` }})", {"db", "cache"}},
             {R"({{ nomadService 1 (env "NOMAD_ALLOC_ID") "db" }})", {"db"}},
             {R"({{ $all := service "primary.db@east|any" }})", {"db"}},
             {R"({{ nomadService $name }})", {"*"}},
             {R"(service "outside" {{ .Data.service "a" }}{{ nomadServices }})", {}}}) {
        schema::Task task;
        task.add_templates()->set_embedded_tmpl(text);
        EXPECT_EQ(services_read_by(task), names) << text;
    }
}

TEST(Dependencies, include_the_upstreams_of_a_sidecar) {
    schema::TaskGroup group;
    schema::Service& service = *group.add_services();
    service.set_name("web");
    service.mutable_connect()
        ->mutable_sidecar_service()
        ->mutable_proxy()
        ->add_upstreams()
        ->set_destination_name("db");
    group.add_tasks()->set_kind("connect-proxy:web");
    EXPECT_EQ(services_read_by(group.tasks(0), group), std::set<std::string>{"db"});
}

}  // namespace
}  // namespace drover::sim
