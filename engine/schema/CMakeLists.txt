file(GLOB protos CONFIGURE_DEPENDS *.proto)
drover_protos(engine_schema_generated ${protos})
drover_room(engine_schema engine_base engine_schema_generated)
