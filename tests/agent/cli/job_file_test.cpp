// Tests reading job files from disk: encodings, size limits, and the files that a job refers to.
#include "agent/cli/files/job_file.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "tests/io/temporary_directory.hpp"

namespace drover::agent::cli {
namespace {

Flags flags_of(const std::vector<std::string>& arguments) {
    const std::vector<FlagSpec> known{
        {"json", false, ""}, {"var", true, ""}, {"var-file", true, ""}, {"hcl2-strict", false, ""}};
    return *Flags::parse(known, arguments);
}

class JobFile : public testing::Test {
protected:
    std::string write(const std::string& name, const std::string& text) {
        const auto path = folder_.path() / name;
        std::filesystem::create_directories(path.parent_path());
        std::ofstream{path, std::ios::binary} << text;
        return path.string();
    }
    // Returns the job's only meta value, or the error message.
    static std::string meta_of(const std::string& path,
                               const std::vector<std::string>& arguments = {}) {
        const auto parsed = read_job_file(path, flags_of(arguments));
        if (!parsed) return "error: " + parsed.error().message;
        return parsed->job.meta().empty() ? "" : parsed->job.meta(0).value();
    }

    io::TemporaryDirectory folder_{};
};

TEST_F(JobFile, functions_read_what_lies_beside_it) {
    write("conf/a.toml", "a");
    write("conf/b.toml", "b");
    write("service.yml", "version: 0.1.1\n");
    EXPECT_EQ(meta_of(write("files.hcl", R"(job "a" {
  meta { all = join("+", [for f in fileset("conf", "*.toml") : file("conf/${f}")]) }
})")),
              "a+b");
    EXPECT_EQ(meta_of(write("yaml.hcl", R"(
locals { release = yamldecode(file("service.yml")).version }
job "a" {
  meta { release = local.release }
})")),
              "0.1.1");
    const std::string absent = meta_of(write("absent.hcl", R"(job "a" {
  meta { x = file("nowhere.txt") }
})"));
    EXPECT_TRUE(absent.contains("nowhere.txt")) << absent;
}

TEST_F(JobFile, json_is_known_by_what_it_holds) {
    const std::string json = R"({"Job": {"ID": "a", "Meta": {"x": "1"}}})";
    for (const std::string& text : {json, "\xEF\xBB\xBF" + json, "\r\n " + json}) {
        EXPECT_EQ(meta_of(write("job", text)), "1");
        EXPECT_EQ(meta_of(write("job", text), {"-json"}), "1");
    }
    EXPECT_TRUE(meta_of(write("job", json), {"-var", "x=1"}).contains("leave -var out"));
    EXPECT_TRUE(meta_of(write("job.hcl", "job \"a\" {}"), {"-json"}).contains("leave -json out"));
}

TEST_F(JobFile, what_is_too_large_is_told_with_the_limit) {
    std::string text = "job \"a\" {\n  meta { x = \"1\" }\n}\n#";
    text.resize(std::size_t{10} << 20, 'x');
    EXPECT_EQ(meta_of(write("large.hcl", text)), "1");
    text.resize(jobspec::text_size_max + 1, 'x');
    EXPECT_TRUE(meta_of(write("large.hcl", text)).contains("larger than 32 MiB"));
}

}  // namespace
}  // namespace drover::agent::cli
