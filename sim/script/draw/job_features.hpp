// The blocks and attributes from which jobs are drawn. A new job attribute gets a row in this
// table.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "sim/script/draw/pattern.hpp"

namespace drover::sim {

struct JobFeature {
    // `load` stands for the keys beside the job file.
    enum class Scope : std::uint8_t { load, job, group, task, resources };

    // The feature becomes a trait of the job. Of several rows with one name, a job gets at most
    // one.
    std::string_view name;
    std::uint8_t percent{};
    // The traits of the job or the cluster that the row needs: see meets().
    std::string_view needs;
    Scope scope{};
    // A pattern of HCL, in which ';' stands for a line break and ' for a double quote.
    std::string_view pattern;
};

[[nodiscard]] std::span<const JobFeature> job_features();
// Lays out the one-line notation of the patterns as indented lines.
[[nodiscard]] std::string indented(std::string text, std::size_t indent);
// Defines the named patterns that several rows share.
void define_job_blocks(Drawer& draw);

}  // namespace drover::sim
