// Job files as people write them, for several tests. They are also seeds of the HCL fuzzer.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <string_view>

#include "engine/jobspec/jobspec.hpp"
#include "tests/engine/source_file.hpp"

namespace drover::jobspec {

namespace samples {

inline const std::string raw_exec_service = source_file("fuzz/corpus/hcl/raw_exec_service.hcl");
inline const std::string docker_web = source_file("fuzz/corpus/hcl/docker_web.hcl");
inline const std::string periodic_batch = source_file("fuzz/corpus/hcl/periodic_batch.hcl");
inline const std::string parameterized_batch =
    source_file("fuzz/corpus/hcl/parameterized_batch.hcl");

}  // namespace samples

// Parses a job file, and fills in the defaults.
inline schema::Job canonical(std::string_view text) {
    VariableInputs variables;
    if (text.find("image_tag") != std::string_view::npos) variables.flags = {{"image_tag", "v7"}};
    auto parsed = parse_hcl(Source{"job.hcl", std::string{text}}, variables);
    EXPECT_TRUE(parsed) << hcl::to_text(parsed.error());
    schema::Job job = parsed ? parsed->job : schema::Job{};
    canonicalise(job);
    return job;
}

}  // namespace drover::jobspec
