// Tests what an import keeps of templates, services and upstreams.
#include "sim/scenario/import/dependencies.hpp"

#include <gtest/gtest.h>

#include "engine/base/strings.hpp"
#include "engine/schema/pairs.hpp"

namespace drover::sim {
namespace {

// The first line is the same in all imported templates.
std::string kept_of(const std::string& text) {
    schema::Template block;
    block.set_embedded_tmpl(text);
    const std::string kept = imported_text(reads_of(block, "own"));
    block.set_embedded_tmpl(kept);
    EXPECT_EQ(imported_text(reads_of(block, "other")), kept) << "a second import keeps the same";
    return std::string{trimmed(kept.substr(kept.find('\n')))};
}

TEST(Dependencies, a_template_keeps_the_names_and_paths_that_it_reads) {
    for (const auto& [text, kept] : std::vector<std::pair<std::string, std::string>>{
             {R"({{- range nomadService "db" -}})", "service own db nomad  0 0"},
             {R"({{ nomadService 2 (env "NOMAD_ALLOC_ID") `db|any` }})",
              "service own db nomad  3 2"},
             {R"({{ $all := service "primary.db@east" }})", "service own db consul primary 1 0"},
             {R"({{ (nomadVar "/a/b@prod.eu").key }})", "variable prod a/b 2 exists"},
             {R"({{ if .x }}{{ nomadVar "a" }}{{ end }})", "variable own a 1 exists"},
             {R"({{ if nomadVarExists "a" }}{{ nomadVar "a" }}{{ end }})",
              "variable own a 0 exists"},
             {R"({{ nomadService $name }})", "unknown services"},
             {R"({{ "db" | nomadService }})", "unknown services"},
             {R"({{ nomadServices }})", "unknown services"},
             {R"(service "outside" {{ .Data.service "a" }})", ""}})
        EXPECT_EQ(kept_of(text), kept) << text;
}

TEST(Dependencies, no_other_literal_of_an_action_is_kept) {
    for (const std::string text :
         {R"({{ print " nomadService `PLANTED` " }})", R"({{/* service "PLANTED" */}})",
          R"({{ print "}}{{ nomadVar `PLANTED`" }})", R"({{ nomadService 1 "PLANTED" "db" }})",
          R"({{ nomadService (print "PLANTED") }})", R"({{ nomadService "db" | print "PLANTED" }})",
          R"({{ secret "PLANTED" "password=PLANTED" }}{{ keyOrDefault "PLANTED" "PLANTED" }})",
          R"({{ service "db?ns=PLANTED@PLANTED~PLANTED|PLANTED" "PLANTED" }})",
          R"({{ nomadVar "user:PLANTED" }}{{ (nomadVar "a").PLANTED }})"})
        EXPECT_FALSE(kept_of(text).contains("PLANTED")) << text;
}

// The copy begins without the fields that the allowlist removes.
schema::Job copy_with_dependencies(const schema::Job& job) {
    schema::Job copy = job;
    for (schema::Service& service : *copy.mutable_task_groups(0)->mutable_services()) {
        service.clear_tags();
        service.clear_connect();
    }
    copy.mutable_task_groups(0)->mutable_tasks(0)->Clear();
    Dependencies dependencies;
    dependencies.learn(job);
    dependencies.keep(job, copy);
    return copy;
}

TEST(Dependencies, a_block_keeps_its_reaction_and_only_the_tags_that_decide) {
    schema::Job job;
    job.set_namespace_("default");
    schema::TaskGroup& group = *job.add_task_groups();
    schema::Service& service = *group.add_services();
    service.set_provider("nomad");
    service.add_tags("primary");
    service.add_tags("PLANTED-1");
    schema::Template& block = *group.add_tasks()->add_templates();
    block.set_embedded_tmpl(R"({{ nomadService "primary.db" }}{{ nomadService "PLANTED-2.db" }})");
    block.set_dest_path("PLANTED");
    block.set_change_mode("script");
    block.mutable_change_script()->set_command("PLANTED");
    block.mutable_wait()->set_min(7);
    const schema::Job copy = copy_with_dependencies(job);
    EXPECT_FALSE(copy.SerializeAsString().contains("PLANTED"));
    EXPECT_EQ(joined(copy.task_groups(0).services(0).tags(), " "), "primary");
    const schema::Template& kept = copy.task_groups(0).tasks(0).templates(0);
    EXPECT_EQ(kept.change_mode(), "script");
    EXPECT_EQ(kept.wait().min(), 7);
    EXPECT_TRUE(kept.embedded_tmpl().contains("db nomad primary"));
}

TEST(Dependencies, include_the_upstreams_of_a_sidecar_and_the_names_in_an_older_import) {
    schema::Job job;
    schema::TaskGroup& group = *job.add_task_groups();
    schema::Service& service = *group.add_services();
    service.set_name("web");
    service.mutable_connect()
        ->mutable_sidecar_service()
        ->mutable_proxy()
        ->add_upstreams()
        ->set_destination_name("db");
    group.add_tasks()->set_kind("connect-proxy:web");
    schema::add_pair(*group.mutable_tasks(0)->mutable_meta(), old_dependencies_key, "cache *");
    const schema::Task task = copy_with_dependencies(job).task_groups(0).tasks(0);
    EXPECT_EQ(joined(services_listed_in(task, upstreams_key), " "), "db");
    EXPECT_EQ(joined(services_listed_in(task, old_dependencies_key), " "), "* cache");
}

}  // namespace
}  // namespace drover::sim
