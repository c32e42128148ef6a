drover_test(manual_test drover_manual)
target_compile_definitions(manual_test PRIVATE DROVER_COMMAND_PAGE="${PROJECT_SOURCE_DIR}/docs/reference/command-line.md"
  DROVER_ACL_PAGE="${PROJECT_SOURCE_DIR}/docs/guides/access-control.md" DROVER_GUARANTEES_PAGE="${PROJECT_SOURCE_DIR}/docs/guarantees.md")
